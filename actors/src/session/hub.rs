//! The fan-out hub: one actor for each worker thread. It knows which of the thread's sessions are in which
//! room, and puts shared frames straight into their outbound queues.
//!
//! Sessions on the same thread register and join by plain calls ([`LocalHub`]); other threads send messages
//! through a [`HubRef`]. A room's frames go to its sessions in chunks, and the hub yields to its thread
//! between chunks, so that a fan-out to thousands does not delay other work. At the end of a chunk the hub
//! writes the queues to the sockets itself; what a socket does not take at once is left to the connection's
//! driver. Frames of a room that wait together go to each session in one piece (`delivery`). Frames of one
//! room keep their order. A session that joins gets everything that is delivered after its join. A hub never
//! reads the log and never decides who is a member; `machine/membership.rs` follows the messages about that.
//!
//! A hub also tracks up to which feed positions its sessions have everything (`delivered_positions`), and
//! every other second pushes them as a cursor to the sessions that got something since. A session that
//! opens is held (`delivery`): its pushes wait until it has got what it missed.
//!
//! Delivery to a room is paced (`rooms`). A room has a write rate (`write_pacing`): with many listeners,
//! each write carries several frames (`room_feed`). An idle thread writes faster. Frames of a room that is
//! shed are gathered for a moment and go out as one, or the newest replaces all others. The hub counts each
//! room's deliveries, as if nothing were shed (`demand`), and `shed` decides by these numbers.
//!
//! A room's watchers are a second list of listeners, served in the same way (`watch`, `machine/watching.rs`). A session
//! that follows only some of its rooms gets a head of each other one, once a second (`machine/following.rs`).

pub mod interest;
mod mailbox;
pub use mailbox::{
    BeginRoom, ChangeWatches, CloseSession, Deliver, DeliverUser, DeliveryPace, Handled, InitialPushes,
    LeaseRenewed, LeaveUser, Logged, Notice, NoticeTopic, Reached, Receivers, RoomListEntry, RoomSeat,
    SetRooms, TransientFrame,
};

mod backlog;
mod delivered_positions;
mod delivery;
mod demand;
mod heartbeat;
mod machine;
mod notices;
mod options;
mod room_feed;
mod rooms;
mod sessions;
mod watch;
mod write_pacing;
pub use options::HubOptions;
pub use sessions::SessionKey;
pub use watch::{WATCHES_MAX, WatchGrant};

mod actor;
pub use actor::Hub;

mod hubs;
mod local_watches;
pub use hubs::{Backlogged, Begun, HubRef, Hubs, LocalHub};
pub use interest::{HubId, Interest};

#[cfg(test)]
mod delivery_pace_tests;
#[cfg(test)]
mod hubs_tests;
#[cfg(test)]
mod machine_tests;
#[cfg(test)]
mod membership_tests;
#[cfg(test)]
mod watch_tests;
#[cfg(test)]
mod write_pacing_tests;
