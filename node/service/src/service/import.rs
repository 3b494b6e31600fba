//! What an operator imports from another program: its people, rooms and messages.
//!
//! Reading order: `wire` (requests and answers), `client` (asks a node), `handler` (answers them), `accounts`, `profiles`,
//! `addresses`, `logins`, `present` (what a room has already), `files`, `steps` and `merge` (which change rooms). The export
//! itself is read by the command line. All requests may be repeated: an import that was cut short begins again.

mod accounts;
mod addresses;
pub mod client;
mod files;
mod handler;
mod logins;
mod merge;
mod present;
mod profiles;
mod steps;
mod wire;

use madang_model::id::UserId;
use madang_model::reserved_names::OPERATOR_NAME;

use super::ServiceError;
pub use accounts::GUEST_SUSPENSION;
pub(super) use handler::ImportRequests;
pub use present::first_words;
pub use profiles::{DescribedAccount, ImportedBlock};
pub use steps::{KeptList, KeptUsers, ListPreferences, RoomOutcome, RoomStep, StepBatch};
pub use wire::{
    AccountForecast, AccountGrant, AddressMatch, ExportedAddress, ImportRequest, ImportedPerson,
    MESSAGES_AT_ONCE_MAX, PEOPLE_AT_ONCE_MAX, PresentHead, PresentLog, PresentMessage, TakenNames,
};

/// Who is named in the log where nobody is known.
pub(super) fn operator() -> Result<UserId, ServiceError> {
    UserId::parse(OPERATOR_NAME).map_err(|error| ServiceError::Internal(error.to_string()))
}
