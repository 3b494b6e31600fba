//! Operations on a user's contacts, blocks and privacy settings.

use madang_model::id::UserId;
use madang_model::row::{Findable, ReadPrivacy};
use serde::{Deserialize, Serialize};

/// An operation on contacts, blocks or privacy settings. Repeats change nothing.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ContactOp {
    /// Send a contact request; if the other user has sent one, accept it.
    #[serde(rename = "1")]
    Request(UserId),
    /// Accept a contact request.
    #[serde(rename = "2")]
    Accept(UserId),
    /// Decline a contact request.
    #[serde(rename = "3")]
    Decline(UserId),
    /// End the relation: a contact, one's own request, or the other user's.
    #[serde(rename = "4")]
    Remove(UserId),
    /// Block a user.
    #[serde(rename = "5")]
    Block(UserId),
    /// Lift a block.
    #[serde(rename = "6")]
    Unblock(UserId),
    /// Change privacy settings; `None` leaves one as it is.
    #[serde(rename = "7")]
    Show {
        /// Who sees the user's read position.
        reading: Option<ReadPrivacy>,
        /// Whether searches find the user.
        findable: Option<Findable>,
    },
}
