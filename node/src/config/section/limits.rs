//! The section of limits for clients.

use super::{GIB, HOUR_MS, KIB, MIB};
use crate::config::setting::{ValueShape, number, section};

section! {
    /// What a client may do at most. Beyond a limit it is told so; nothing is dropped silently.
    Limits = "limits" {
        /// The longest WebSocket frame and HTTP body a client may send.
        frame_bytes_max: usize = 64 * 1024, number("bytes", 2 * KIB, 16 * MIB), Restart;
        /// The longest text of one message. Use the same on all nodes: the smallest value in the cluster counts.
        text_bytes_max: usize = 16 * 1024, number("bytes", 1, 8 * MIB), Restart;
        /// Commands of one connection that wait for their reply.
        commands_in_flight_max: usize = 256, number("commands", 1, 65_536), Restart;
        /// The most events in one page of `history`.
        history_page_max: u32 = 200, number("events", 1, 200), Restart;
        /// The send queue of one connection. A client that falls further behind is disconnected as a slow reader.
        /// Results of its own commands may fill half of it; then its next commands wait.
        outbound_bytes_max: usize = 1024 * 1024, number("bytes", 64 * KIB, GIB), Restart;
        /// Sessions (logins) a user may have. One more ends the oldest.
        sessions_per_user_max: usize = 16, number("sessions", 1, 1000), Restart;
        /// Rooms a user may be in.
        rooms_per_user_max: usize = 2_000, number("rooms", 1, 100_000), Restart;
        /// Pending invitations to rooms that a user may have. Further ones are refused.
        invitations_per_user_max: usize = 100, number("invitations", 1, 500), Restart;
        /// The highest member limit that a room's admins may set.
        room_places_max: u64 = 1_000_000, number("people", 2, 10_000_000), Restart;
        /// Messages that one user may send to one room, on average.
        sends_per_second: u32 = 50, number("messages per second", 1, 1_000_000), Restart;
        /// Messages that one user may send to one room at once, after a pause.
        sends_burst: u32 = 500, number("messages", 1, 1_000_000), Restart;
        /// Messages that all members together may send to one room, on average. 0: no limit.
        room_sends_per_second: u32 = 1_000, number("messages per second", 0, 1_000_000), Restart;
        /// Commands of one user on one node, on average, not counting those with a limit of their own; ten times as
        /// many at once, after a pause. 0: no limit.
        commands_per_second: u32 = 1_000, number("commands per second", 0, 1_000_000), Restart;
        /// The same for a bot, whose program may have a bug. 0: no limit.
        bot_commands_per_second: u32 = 100, number("commands per second", 0, 1_000_000), Restart;
        /// Parts of live messages from one user on one node, on average; all server keys are one user. 0: no limit.
        parts_per_second: u32 = 1_000, number("parts per second", 0, 1_000_000), Restart;
        /// How long a live message may go without a part. Then it is closed as abandoned.
        live_idle_ms: u64 = 30_000, number("milliseconds", 100, HOUR_MS), Restart;
        /// Bots that a user may have. 0: none.
        bots_per_user_max: u16 = 20, number("bots", 0, 1_000), Restart;
        /// Tokens that a bot may have. One more is refused.
        tokens_per_bot_max: u16 = 20, number("tokens", 1, 1_000), Restart;
        /// Searches for people and for messages by one user on one node, and as many previews of web pages. 0: no limit.
        searches_per_minute: u32 = 120, number("searches per minute", 0, 1_000_000), Restart;
        /// Rooms, invitations (also those that come with a new room), contact requests and profile pictures that one
        /// user may create on one node; 100 or more at once, after a pause. 0: no limit.
        requests_per_minute: u32 = 600, number("requests per minute", 0, 1_000_000), Restart;
        /// Reports of one user on one node. 0: no limit.
        reports_per_minute: u32 = 20, number("reports per minute", 0, 1_000_000), Restart;
        /// How often one user may try to change the password on one node: each time costs as much as a login. 0:
        /// no limit.
        password_changes_per_minute: u32 = 5, number("changes per minute", 0, 1_000_000), Restart;
        /// Users that may be created from one address (IPv6: one /64). 0: no limit.
        sign_ups_per_minute: u32 = 10, number("sign-ups per minute", 0, 1_000_000), Restart, Common;
        /// Logins that may be tried from one address (IPv6: one /64). One at an OpenID Connect provider counts as two.
        /// Invite links may be opened without an account as often. 0: no limit.
        logins_per_minute: u32 = 30, number("logins per minute", 0, 1_000_000), Restart, Common;
        /// Addresses for which sign-ups and logins are counted separately. Further addresses share one count.
        addresses_max: usize = 100_000, number("addresses", 1, 10_000_000), Restart;
        /// Whether sign-ups and logins from this machine itself (127.0.0.0/8, ::1) are never limited. A
        /// reverse proxy on the same machine, load tests and scripts come from there. People behind one of
        /// `http.trusted_proxies` are always limited, each by their own address.
        loopback_exempt: bool = true, ValueShape::Flag, Restart;
    }
}
