//! A user of another issuer who deletes the account gets a new name with the next token. The bans of the old names still
//! hold. A room knows only names, so this is checked here.

use futures_util::future::try_join_all;
use madang_model::Since;
use madang_model::id::{RoomId, UserId};
use madang_rules::command::Refusal;

use crate::service::readers::ShardReaders;
use crate::service::{Service, ServiceError};

/// Bans that are looked at together.
const BANS_AT_ONCE: usize = 64;

impl Service {
    /// Refuses a person of whom a deleted account is banned from the room. All bans of the room are read only for somebody
    /// who has had such an account.
    pub(super) async fn check_former_bans(
        &self,
        readers: &ShardReaders,
        person: &UserId,
        room: &RoomId,
    ) -> Result<(), ServiceError> {
        if !readers.supports(Since::IssueTimes) {
            return Ok(());
        }
        let identity_of = |user: UserId| async move {
            Ok::<_, ServiceError>(
                readers.of_user(&user).await?.account_identity(&user).await?.map(|row| row.identity),
            )
        };
        let Some(identity) = identity_of(person.clone()).await? else { return Ok(()) };
        let (reader, now_ms) = (readers.of_room(room).await?, self.now_ms());
        let mut bans = reader.bans(room, None, BANS_AT_ONCE).await?;
        if bans.is_empty() || self.identity_row(&identity).await?.is_none_or(|row| row.former.is_none()) {
            return Ok(());
        }
        while let Some((last, _)) = bans.last().cloned() {
            bans.retain(|(_, ban)| ban.until.holds(now_ms));
            let names: Vec<UserId> = bans.iter().map(|(user, _)| user.clone()).collect();
            let identities = try_join_all(names.into_iter().map(identity_of)).await?;
            if let Some(((_, ban), _)) =
                bans.iter().zip(identities).find(|(_, theirs)| *theirs == Some(identity))
            {
                return Err(Refusal::Banned { retry_after_ms: ban.until.remaining_ms(now_ms) }.into());
            }
            bans = reader.bans(room, Some(&last), BANS_AT_ONCE).await?;
        }
        Ok(())
    }
}
