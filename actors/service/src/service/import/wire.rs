//! Requests of imports, and the answers, as MessagePack. The number of a variant (its serde name) and the order of
//! fields never change; new fields come last, with `#[serde(default)]`.

use madang_model::id::{IdentityId, RoomId, UserId};
use madang_rules::command::ImportOp;
use serde::{Deserialize, Serialize};

/// The most people in one request.
pub const PEOPLE_AT_ONCE_MAX: usize = 50;

/// What an import asks a node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ImportRequest {
    /// The accounts of these people, which are created where there are none.
    #[serde(rename = "1")]
    People {
        /// At most [`PEOPLE_AT_ONCE_MAX`].
        people: Vec<ImportedPerson>,
        /// What to do if an account has the name of one of them.
        taken: TakenNames,
    },
    /// An operation on a room.
    #[serde(rename = "2")]
    Room {
        /// The room. Its id follows from the export.
        room: RoomId,
        /// Who created it, if the export says so.
        by: Option<UserId>,
        /// The operation. The node fills in `sort_title` itself.
        op: ImportOp,
    },
}

/// What an import does with people whose name is that of an account which no import has given them.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum TakenNames {
    /// It stops and says so.
    #[serde(rename = "1")]
    Ask,
    /// The accounts are theirs.
    #[serde(rename = "2")]
    Use,
    /// The accounts are those of others.
    #[serde(rename = "3")]
    Avoid,
}

/// Somebody in an export.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportedPerson {
    /// Who it is: the same in every export.
    pub identity: IdentityId,
    /// The existing account that the operator chose for this person.
    pub account: Option<UserId>,
    /// The name in the other program, from which a new account gets its user name.
    pub user_name: String,
    /// The name that others see of a new account.
    pub display_name: String,
}

/// The answer of a node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum ImportAnswer {
    /// The accounts, in the order of the request.
    #[serde(rename = "1")]
    People(Vec<UserId>),
    /// Done. So many messages are new.
    #[serde(rename = "2")]
    Done(u64),
    /// The room was deleted here.
    #[serde(rename = "3")]
    RoomGone,
    /// The request is refused, for this reason.
    #[serde(rename = "4")]
    Refused(String),
    /// Accounts have the names of these people.
    #[serde(rename = "5")]
    NamesTaken(Vec<UserId>),
}

#[cfg(test)]
mod tests {
    use madang_actors::wire::read;

    use super::*;
    use crate::test_values::check;

    #[test]
    fn what_imports_ask_and_hear_never_changes() {
        let user = UserId::parse("jun").unwrap();
        let (user_name, display_name) = ("j".to_owned(), "J".to_owned());
        let identity = IdentityId([1; 32]);
        let person = ImportedPerson { identity, account: None, user_name, display_name };
        let golden = format!("81a131929194c420{}c0a16aa14aa131", "01".repeat(32));
        check(&ImportRequest::People { people: vec![person], taken: TakenNames::Ask }, &golden);
        let (room, by) = (RoomId([1; 16]), Some(user.clone()));
        let request = ImportRequest::Room { room, by, op: ImportOp::Add(Vec::new()) };
        check(&request, &format!("81a13293c410{}a36a756e81a13290", "01".repeat(16)));
        check(&ImportAnswer::People(vec![user.clone()]), "81a13191a36a756e");
        check(&ImportAnswer::NamesTaken(vec![user]), "81a13591a36a756e");
        check(&ImportAnswer::Done(3), "81a13203");
        check(&ImportAnswer::RoomGone, "a133");
        check(&ImportAnswer::Refused("x".into()), "81a134a178");
    }

    proptest::proptest! {
        #[test]
        fn arbitrary_bytes_are_refused_or_read(bytes: Vec<u8>) {
            let _ = read::<ImportRequest>(&bytes);
            let _ = read::<ImportAnswer>(&bytes);
        }
    }
}
