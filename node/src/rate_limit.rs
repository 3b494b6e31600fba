//! Rate limits per user on this node, for all transports: one for most operations, and stricter ones for those
//! that are expensive or can annoy others.

use std::fmt::{self, Write};
use std::hash::Hash;
use std::num::NonZeroU32;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use governor::clock::{Clock, DefaultClock};
use governor::state::keyed::DashMapStateStore;
use governor::{Quota, RateLimiter};
use madang_model::id::{RoomId, UserId};
use madang_protocol::operation::Pace;
use madang_protocol::{ApiError, ErrorKind, Operation, Request};
use madang_service::service::caller::Caller;

use crate::config::Limits;

/// Idle keys are removed after this many requests.
const FORGET_EVERY: u32 = 65_536;

/// The rate limits for all users.
pub struct UserRateLimits {
    commands: UserRateLimit,
    /// The same for bots.
    bot_commands: UserRateLimit,
    searches: UserRateLimit,
    web_previews: UserRateLimit,
    requests: UserRateLimit,
    reports: UserRateLimit,
    passwords: UserRateLimit,
    commits: UserRateLimit<(UserId, RoomId)>,
    /// With its burst. `None`: requests are not measured.
    bytes: Option<(UserRateLimit, NonZeroU32)>,
}

impl UserRateLimits {
    /// Creates the limits from the settings; 0 means no limit.
    pub fn new(limits: &Limits) -> Self {
        let per_minute = |number| NonZeroU32::new(number).map(Quota::per_minute);
        let per_second = |number| {
            let quota = |number: NonZeroU32| {
                Quota::per_second(number).allow_burst(number.saturating_mul(BURST_SECONDS))
            };
            NonZeroU32::new(number).map(quota)
        };
        let requests = per_minute(limits.requests_per_minute).map(with_full_room_burst);
        let Limits { commands_per_second, searches_per_minute, requests_per_minute, .. } = limits;
        let Limits { reports_per_minute, password_changes_per_minute, .. } = limits;
        let searches = || {
            let rule = format!("limits.searches_per_minute is {searches_per_minute}");
            UserRateLimit::new(per_minute(*searches_per_minute), rule)
        };
        Self {
            commands: UserRateLimit::new(
                per_second(*commands_per_second),
                format!("limits.commands_per_second is {commands_per_second}"),
            ),
            bot_commands: UserRateLimit::new(
                per_second(limits.bot_commands_per_second),
                format!("limits.bot_commands_per_second is {}", limits.bot_commands_per_second),
            ),
            searches: searches(),
            web_previews: searches(),
            requests: UserRateLimit::new(
                requests,
                format!("limits.requests_per_minute is {requests_per_minute}"),
            ),
            reports: UserRateLimit::new(
                per_minute(*reports_per_minute),
                format!("limits.reports_per_minute is {reports_per_minute}"),
            ),
            passwords: UserRateLimit::new(
                per_minute(*password_changes_per_minute),
                format!("limits.password_changes_per_minute is {password_changes_per_minute}"),
            ),
            commits: UserRateLimit::new(
                per_second(limits.commits_per_second),
                format!("limits.commits_per_second is {}", limits.commits_per_second),
            ),
            bytes: per_second(limits.bytes_per_second).map(|quota| {
                let rule = format!("limits.bytes_per_second is {}", limits.bytes_per_second);
                (UserRateLimit::new(Some(quota), rule), quota.burst_size())
            }),
        }
    }

    /// Counts a request against its limits. Errors: `rate_limited` with the waiting time.
    pub fn check(&self, caller: &Caller, request: &Request) -> Result<(), ApiError> {
        let operation = request.operation();
        self.check_pace(caller, request)?;
        // By user too, since nobody has checked yet that the caller is a member.
        if let Request::Commit(commit) = request {
            self.commits.check(&(caller.user.clone(), commit.room), operation, NonZeroU32::MIN)?;
        }
        match &self.bytes {
            Some((bytes, burst)) if !operation.only_reads() => {
                let user = if caller.is_key() { &UserId::of_server() } else { &caller.user };
                bytes.check(user, operation, size_bytes(request).min(*burst))
            }
            _ => Ok(()),
        }
    }

    fn check_pace(&self, caller: &Caller, request: &Request) -> Result<(), ApiError> {
        let operation = request.operation();
        let own = match operation.pace() {
            Pace::Parts | Pace::Signals => return Ok(()),
            // All keys share one count, and take nothing from the users as whom they act.
            Pace::Commands if caller.is_key() => {
                return self.commands.check(&UserId::of_server(), operation, weight(request));
            }
            Pace::Commands if caller.scopes.is_some() => &self.bot_commands,
            Pace::Commands => &self.commands,
            Pace::Searches => &self.searches,
            Pace::WebPreviews => &self.web_previews,
            Pace::Requests => &self.requests,
            Pace::Reports => &self.reports,
            // An admin's link for somebody else is a command like the staff's others.
            Pace::Passwords if is_link_for_another(caller, request) => &self.commands,
            Pace::Passwords => &self.passwords,
        };
        own.check(&caller.user, operation, weight(request))
    }

    /// Counts a new profile picture, which no [`Request`] brings.
    pub fn check_picture(&self, user: &UserId) -> Result<(), ApiError> {
        self.requests.check(user, Operation::SetProfile, NonZeroU32::MIN)
    }
}

fn is_link_for_another(caller: &Caller, request: &Request) -> bool {
    let Request::CreateResetLink(ask) = request else { return false };
    ask.user.as_ref().is_some_and(|user| *user != caller.user)
}

/// How much a request counts. Users invited together with a new room count as invitations.
fn weight(request: &Request) -> NonZeroU32 {
    let invited = if let Request::CreateRoom(ask) = request { ask.members.len() } else { 0 };
    NonZeroU32::MIN.saturating_add(u32::try_from(invited).unwrap_or(u32::MAX))
}

/// About the size of a request as JSON. Its debug form has the same names and values, for every operation and transport.
fn size_bytes(request: &Request) -> NonZeroU32 {
    let mut count = WrittenLength(NonZeroU32::MIN);
    write!(count, "{request:?}").map_or(NonZeroU32::MAX, |()| count.0)
}

struct WrittenLength(NonZeroU32);

impl Write for WrittenLength {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        self.0 = self.0.saturating_add(u32::try_from(text.len()).unwrap_or(u32::MAX));
        Ok(())
    }
}

/// Raises the burst, so that a room with the highest number of invitations can be created after a pause,
/// however low the limit is.
fn with_full_room_burst(quota: Quota) -> Quota {
    quota.allow_burst(quota.burst_size().max(FULL_ROOM))
}

/// A new room and the most users who can be invited with it.
const FULL_ROOM: NonZeroU32 = match NonZeroU32::new(100) {
    Some(full) => full,
    None => NonZeroU32::MIN,
};

/// After a pause a user may send this many seconds' worth of requests at once: a client that reconnects reads a
/// lot.
const BURST_SECONDS: NonZeroU32 = match NonZeroU32::new(10) {
    Some(seconds) => seconds,
    None => NonZeroU32::MIN,
};

/// One limit of all users.
struct UserRateLimit<K: Hash + Eq + Clone = UserId> {
    limit: RateLimit<K>,
    /// The limit as text, for errors.
    rule: String,
}

impl<K: Hash + Eq + Clone> UserRateLimit<K> {
    fn new(quota: Option<Quota>, rule: String) -> Self {
        Self { limit: RateLimit::new(quota), rule }
    }

    fn check(&self, key: &K, operation: Operation, weight: NonZeroU32) -> Result<(), ApiError> {
        self.limit.check(key, weight).map_err(|over| match over {
            OverLimit::Never { most } => {
                let what =
                    format!("`{}` asks for {weight} things at once; {most} are allowed", operation.name());
                ApiError::new(ErrorKind::TooLarge, what)
            }
            OverLimit::Wait(wait) => {
                let wait_ms = u64::try_from(wait.as_millis()).unwrap_or(u64::MAX).saturating_add(1);
                let what = format!("too many `{}` by this user: {}", operation.name(), self.rule);
                ApiError::new(ErrorKind::RateLimited, what).retry_after_ms(wait_ms)
            }
        })
    }
}

/// One limit, with a count for each key.
pub(crate) struct RateLimit<K: Hash + Eq + Clone> {
    limiter: Option<RateLimiter<K, DashMapStateStore<K>, DefaultClock>>,
    clock: DefaultClock,
    asked: AtomicU32,
}

/// Why something does not happen now.
pub(crate) enum OverLimit {
    /// It is more than may ever happen at once.
    Never {
        /// How much may.
        most: u32,
    },
    /// It may happen after this time.
    Wait(Duration),
}

impl<K: Hash + Eq + Clone> RateLimit<K> {
    /// `None`: no limit.
    pub(crate) fn new(quota: Option<Quota>) -> Self {
        let clock = DefaultClock::default();
        let limiter = quota.map(|quota| RateLimiter::new(quota, DashMapStateStore::default(), clock.clone()));
        Self { limiter, clock, asked: AtomicU32::new(0) }
    }

    /// Counts something that weighs as much as `weight` others, unless it is over the limit.
    pub(crate) fn check(&self, key: &K, weight: NonZeroU32) -> Result<(), OverLimit> {
        let Some(limiter) = &self.limiter else { return Ok(()) };
        if self.asked.fetch_add(1, Ordering::Relaxed) % FORGET_EVERY == FORGET_EVERY - 1 {
            limiter.retain_recent();
        }
        let checked = limiter.check_key_n(key, weight).map_err(|most| OverLimit::Never { most: most.0 })?;
        checked.map_err(|not_until| OverLimit::Wait(not_until.wait_time_from(self.clock.now())))
    }
}

#[cfg(test)]
mod tests {
    use madang_model::id::SessionId;
    use madang_protocol::rooms::INVITED_AT_CREATION_MAX;
    use serde_json::json;

    use super::*;

    fn user(name: &str) -> Caller {
        let (user, session) = (UserId::parse(name).unwrap(), SessionId([1; 16]));
        Caller { user, session, scopes: None, token_until_ms: None, token_issued_ms: None, key: None }
    }

    fn ask(operation: Operation, fields: serde_json::Value) -> Request {
        Request::read(operation, fields).unwrap()
    }

    fn me() -> Request {
        ask(Operation::Me, json!({}))
    }

    fn room_for(invited: usize) -> Request {
        let members: Vec<String> = (0..invited).map(|number| format!("user{number}")).collect();
        ask(Operation::CreateRoom, json!({ "kind": "group", "members": members }))
    }

    #[test]
    fn one_user_more_than_the_pace_waits_and_others_do_not() {
        let paces = UserRateLimits::new(&Limits { searches_per_minute: 2, ..Limits::default() });
        let search = ask(Operation::FindUsers, json!({ "prefix": "min" }));
        for _ in 0..2 {
            paces.check(&user("minji"), &search).unwrap();
        }
        let error = paces.check(&user("minji"), &search).unwrap_err();
        assert_eq!(error.kind, ErrorKind::RateLimited);
        assert!(error.message.ends_with("limits.searches_per_minute is 2"), "{error}");
        assert!(error.retry_after_ms.is_some_and(|wait_ms| wait_ms > 1_000 && wait_ms <= 30_001));
        paces.check(&user("jun"), &search).unwrap();
        paces.check(&user("minji"), &me()).unwrap();
    }

    #[test]
    fn bots_have_a_pace_of_their_own() {
        let limits = Limits { bot_commands_per_second: 1, ..Limits::default() };
        let paces = UserRateLimits::new(&limits);
        let bot = Caller { scopes: Some([].into_iter().collect()), ..user("ci") };
        let asked = (0..100).filter(|_| paces.check(&bot, &me()).is_ok()).count();
        assert_eq!(asked, 10);
        assert!(paces.check(&bot, &me()).unwrap_err().message.ends_with("bot_commands_per_second is 1"));
        paces.check(&user("minji"), &me()).unwrap();
    }

    const ROOMS: [&str; 2] = ["01ARZ3NDEKTSV4RRFFQ69G5FAV", "01ARZ3NDEKTSV4RRFFQ69G5FAW"];

    fn restart(room: &str, welcome: &str) -> Request {
        let fields =
            json!({ "room": room, "cid": "c", "previous": 0, "roster": {}, "group": "", "welcome": welcome });
        ask(Operation::Commit, fields)
    }

    #[test]
    fn the_bytes_of_a_user_are_counted_over_all_operations_that_write() {
        let (room, text) = (ROOMS[0], "가".repeat(1_000));
        let requests = [
            ask(Operation::Send, json!({ "room": room, "cid": "c", "text": text })),
            ask(Operation::Send, json!({ "room": room, "cid": "c", "text": "a", "custom": { "a": text } })),
            ask(Operation::Edit, json!({ "room": room, "seq": 1, "text": text })),
            restart(room, &text),
        ];
        for request in &requests {
            assert!((3_000..3_600).contains(&size_bytes(request).get()), "{request:?}");
            let paces = UserRateLimits::new(&Limits { bytes_per_second: 100, ..Limits::default() });
            paces.check(&user("minji"), &requests[0]).unwrap();
            let error = paces.check(&user("minji"), request).unwrap_err();
            assert!(error.message.ends_with("limits.bytes_per_second is 100"), "{error}");
            paces.check(&user("minji"), &me()).unwrap();
            paces.check(&user("jun"), request).unwrap();
        }
    }

    #[test]
    fn a_client_that_restarts_a_group_without_end_holds_up_no_other_room_and_no_other_user() {
        let paces = UserRateLimits::new(&Limits::default());
        let request = restart(ROOMS[0], "");
        let error = (0..100).find_map(|_| paces.check(&user("minji"), &request).err()).unwrap();
        assert!(error.message.ends_with("limits.commits_per_second is 3"), "{error}");
        paces.check(&user("minji"), &restart(ROOMS[1], "")).unwrap();
        paces.check(&user("jun"), &request).unwrap();
    }

    #[test]
    fn zero_is_no_limit() {
        let limits = Limits { commands_per_second: 0, reports_per_minute: 0, ..Limits::default() };
        let paces = UserRateLimits::new(&limits);
        let report = ask(Operation::Report, json!({ "user": "jun", "reason": "spam" }));
        for _ in 0..10_000 {
            paces.check(&user("minji"), &me()).unwrap();
            paces.check(&user("minji"), &report).unwrap();
        }
    }

    #[test]
    fn a_password_can_be_tried_a_few_times_a_minute() {
        let paces = UserRateLimits::new(&Limits::default());
        let change = json!({ "old_password": "a guess of mine", "new_password": "correct horse" });
        let change = ask(Operation::ChangePassword, change);
        let tried = (0..100).filter(|_| paces.check(&user("minji"), &change).is_ok()).count();
        assert_eq!(tried, 5);
        paces.check(&user("minji"), &me()).unwrap();
    }

    #[test]
    fn whoever_is_invited_with_a_new_room_counts_as_invited() {
        let paces = UserRateLimits::new(&Limits { requests_per_minute: 200, ..Limits::default() });
        for _ in 0..2 {
            paces.check(&user("minji"), &room_for(99)).unwrap();
        }
        let error = paces.check(&user("minji"), &room_for(99)).unwrap_err();
        assert_eq!(error.kind, ErrorKind::RateLimited);
        assert!(error.retry_after_ms.is_some_and(|wait_ms| wait_ms > 20_000 && wait_ms <= 30_001));
    }

    #[test]
    fn a_full_room_can_be_created_at_the_slowest_pace() {
        let paces = UserRateLimits::new(&Limits { requests_per_minute: 1, ..Limits::default() });
        paces.check(&user("minji"), &room_for(INVITED_AT_CREATION_MAX)).unwrap();
        let error = paces.check(&user("minji"), &room_for(0)).unwrap_err();
        assert_eq!(error.kind, ErrorKind::RateLimited);
    }
}
