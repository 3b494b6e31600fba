//! The names that members choose for an open room.

use madang_model::row::Nickname;
use madang_protocol::rooms::UserInRoom;
use madang_protocol::watching::SetNickname;
use madang_rules::command::{CrowdOp, RoomOp};
use sha2::{Digest, Sha256};

use crate::caller::Caller;
use crate::service::{Service, ServiceError, search_names};

impl Service {
    /// Sets or removes the caller's nickname.
    pub async fn set_nickname(&self, caller: &Caller, request: SetNickname) -> Result<(), ServiceError> {
        self.check_crowds_format()?;
        let text = request.nickname.into_string();
        let nickname = (!text.is_empty()).then(|| Nickname { key: key_of(&text), text });
        self.change_room_for(caller, request.room, RoomOp::Crowd(CrowdOp::SetNickname(nickname))).await
    }

    /// Removes a member's nickname.
    pub async fn reset_nickname(
        &self,
        caller: &Caller,
        UserInRoom { room, user }: UserInRoom,
    ) -> Result<(), ServiceError> {
        self.check_crowds_format()?;
        self.outrank_owner(caller, room, &user).await?;
        self.change_room_for(caller, room, RoomOp::Crowd(CrowdOp::ResetNickname(user))).await
    }
}

/// Only letters and digits count, unless the name has none. Keys are stored, so how they are derived never changes.
pub(in crate::service) fn key_of(nickname: &str) -> u64 {
    let folded = search_names::fold(nickname);
    let letters: String = folded.chars().filter(|it| it.is_alphanumeric()).collect();
    let hash = Sha256::digest(if letters.is_empty() { folded } else { letters });
    hash.iter().take(8).fold(0, |key, byte| (key << 8) | u64::from(*byte))
}

#[cfg(test)]
mod tests {
    use super::key_of;

    #[test]
    fn names_that_are_written_alike_have_one_key() {
        for alike in ["starlight", "Star Light", "star_light.", "STARLIGHT ✅"] {
            assert_eq!(key_of(alike), key_of("Starlight"), "{alike}");
        }
        assert_eq!(key_of("별빛"), key_of("별 빛"));
        assert_ne!(key_of("별빛"), key_of("별빛2"));
        assert_ne!(key_of("🌸"), key_of("🌼"));
    }
}
