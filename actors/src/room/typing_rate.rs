//! Rate limits for typing notices, for each user and for the room.

use madang_model::id::UserId;

use crate::room::rate_limit::{Bucket, TooFast, UserRates};
use crate::runtime::error::ActorError;
use crate::runtime::options::TypingOptions;

/// Which listeners get a typing notice.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum TypingReach {
    /// All of them.
    ToAll,
    /// None: there are too many notices. Clients end the display by themselves after a moment.
    ToNobody,
}

/// The rate limits for typing notices in one room.
#[derive(Debug)]
pub(super) struct TypingRate {
    options: TypingOptions,
    users: UserRates,
    room: Bucket,
}

impl TypingRate {
    pub(super) fn new(options: TypingOptions) -> Self {
        Self { options, users: UserRates::default(), room: Bucket::default() }
    }

    /// Checks a notice that a user types, or has stopped.
    pub(super) fn admit(&mut self, user: &UserId, now_us: u64) -> Result<TypingReach, ActorError> {
        self.users.admit(user, self.options.user_rate, now_us).map_err(|why| match why {
            TooFast::Wait { retry_after_ms } => ActorError::RateLimited { retry_after_ms },
            TooFast::TooMany { users_max } => {
                ActorError::Overloaded { what: "the people who type in the room", limit: users_max }
            }
        })?;
        let borne = self.room.admit(self.options.room_rate, now_us).is_ok();
        Ok(if borne { TypingReach::ToAll } else { TypingReach::ToNobody })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runtime::options::SendRate;
    use crate::tests::fake_cluster::user;

    #[test]
    fn one_user_must_wait_and_a_room_of_many_gets_fewer_notices() {
        let rate = |per_second, burst| SendRate { per_second, burst };
        let options =
            TypingOptions { user_rate: rate(1, 2), room_rate: rate(1, 3), ..TypingOptions::default() };
        let mut typists = TypingRate::new(options);
        let minji = user("minji");
        for _ in 0..2 {
            assert_eq!(typists.admit(&minji, 0).unwrap(), TypingReach::ToAll);
        }
        let refused = typists.admit(&minji, 0).unwrap_err();
        assert!(matches!(refused, ActorError::RateLimited { retry_after_ms: 1_000 }), "{refused:?}");
        assert_eq!(typists.admit(&user("jun"), 0).unwrap(), TypingReach::ToAll);
        assert_eq!(typists.admit(&user("haneul"), 0).unwrap(), TypingReach::ToNobody);
        assert_eq!(typists.admit(&user("haneul"), 1_000_000).unwrap(), TypingReach::ToAll);
    }
}
