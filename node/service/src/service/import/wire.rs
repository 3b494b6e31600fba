//! Requests of imports, and the answers, as MessagePack. The number of a variant (its serde name) and the order of
//! fields never change; new fields come last, with `#[serde(default)]`.

use bytes::Bytes;
use madang_model::id::{Cid, FileId, IdentityId, RoomId, UserId};
use madang_model::row::{RoomKind, RoomLife};
use madang_model::serialize_row;

use serde::{Deserialize, Serialize};

use super::profiles::{DescribedAccount, ImportedBlock};
use super::steps::{RoomOutcome, StepBatch};

/// The most people in one request.
pub const PEOPLE_AT_ONCE_MAX: usize = 50;
/// The most messages that one request asks about.
pub const MESSAGES_AT_ONCE_MAX: usize = 1_000;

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
    /// Which accounts these people have or would get. At most [`PEOPLE_AT_ONCE_MAX`].
    #[serde(rename = "3")]
    Forecast(Vec<ImportedPerson>),
    /// A page of a room's log.
    #[serde(rename = "4")]
    Log {
        /// The room.
        room: RoomId,
        /// The seq behind which the page begins.
        after: u64,
    },
    /// A page of a room's members.
    #[serde(rename = "5")]
    Members {
        /// The room.
        room: RoomId,
        /// The user behind whom the page begins.
        after: Option<UserId>,
    },
    /// A page of those who were brought into a default room. Only if [`PresentLog::has_brought_in`].
    #[serde(rename = "7")]
    BroughtIn {
        /// The room.
        room: RoomId,
        /// The user behind whom the page begins.
        after: Option<UserId>,
    },
    /// Whether the cluster takes an import with so many bytes of files.
    #[serde(rename = "8")]
    CheckBulk(u64),
    /// Which of these messages a room has or had. At most [`MESSAGES_AT_ONCE_MAX`].
    #[serde(rename = "9")]
    Known(RoomId, Vec<(UserId, Cid)>),
    /// Begins the upload of a file.
    #[serde(rename = "10")]
    BeginFile {
        /// The room.
        room: RoomId,
        /// Who sent it.
        user: UserId,
        /// Its name.
        name: String,
        /// Its size.
        bytes: u64,
    },
    /// Its bytes from a position on.
    #[serde(rename = "11")]
    WriteFile(RoomId, FileId, u64, Bytes),
    /// Who vouches for users.
    #[serde(rename = "13")]
    Issuers,
    /// The account that an identity logs in to, if any.
    #[serde(rename = "14")]
    Holder(IdentityId),
    /// Gives an account something. A repeat changes nothing.
    #[serde(rename = "15")]
    Grant(UserId, AccountGrant),
    /// How many pins a room has.
    #[serde(rename = "16")]
    Pins(RoomId),
    /// Whether these people have the mail addresses that are known of their accounts. At most [`PEOPLE_AT_ONCE_MAX`]. From
    /// format 16 on, like all that follow.
    #[serde(rename = "17")]
    CompareAddresses(Vec<(ExportedAddress, UserId)>),
    /// Remembers the addresses of people for later imports. At most [`PEOPLE_AT_ONCE_MAX`].
    #[serde(rename = "18")]
    NoteAddresses(Vec<ExportedAddress>),
    /// The next steps of several rooms.
    #[serde(rename = "19")]
    Merge(Vec<StepBatch>),
    /// Brings accounts up to date, which [`Self::People`] has made.
    #[serde(rename = "20")]
    Describe(Vec<DescribedAccount>),
    /// Begins and ends blocks.
    #[serde(rename = "21")]
    Blocks(Vec<ImportedBlock>),
    /// How long the text of a message may be.
    #[serde(rename = "22")]
    TextBytesMax,
    /// Which of these deleted accounts get nothing from an import.
    #[serde(rename = "23")]
    Forgotten(Vec<(IdentityId, UserId)>),
}

/// The mail address of somebody in an export.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExportedAddress {
    /// Who it is.
    pub identity: IdentityId,
    /// The address, as it is written.
    pub address: String,
}

/// How an address compares with what is known of an account.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum AddressMatch {
    /// The account has it, or an earlier import had it for the account.
    #[serde(rename = "1")]
    Same,
    /// Earlier imports had only others.
    #[serde(rename = "2")]
    OtherImported,
    /// No import has noted one, and the account has another.
    #[serde(rename = "3")]
    OtherOwn,
    /// None is known.
    #[serde(rename = "4")]
    Unknown,
}

/// What an operator gives an account.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum AccountGrant {
    /// A confirmed address, if the account was made for this identity and nobody has used it.
    #[serde(rename = "1")]
    Mail(IdentityId, String),
    /// A login by single sign-on.
    #[serde(rename = "2")]
    Subject {
        /// Who vouches for the user.
        issuer: String,
        /// What the issuer calls the user.
        subject: String,
        /// Whether the account may lose another subject for it, and another account this one.
        replaces: bool,
    },
    /// The role of an admin, unless an import has given it to this identity before.
    #[serde(rename = "3")]
    Admin(IdentityId),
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
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
pub struct ImportedPerson {
    /// Who it is: the same in every export.
    pub identity: IdentityId,
    /// The existing account that the operator chose for this person.
    pub account: Option<UserId>,
    /// The name in the other program, from which a new account gets its user name.
    pub user_name: String,
    /// The name that others see of a new account.
    pub display_name: String,
    /// Why a new account is suspended, if it is.
    #[serde(default)]
    pub suspended_for: Option<String>,
    /// What the cluster's issuer calls this person. The node then derives `identity` itself.
    #[serde(default)]
    pub subject: Option<String>,
}

serialize_row! { ImportedPerson {
    identity, account, user_name, display_name;
    suspended_for if suspended_for.is_some(),
    subject if subject.is_some(),
} }

/// Which account somebody has or would get.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum AccountForecast {
    /// The one of an earlier import, or the one that the operator chose.
    #[serde(rename = "1")]
    Has(UserId),
    /// The same, but it was deleted since.
    #[serde(rename = "2")]
    Deleted(UserId),
    /// None so far.
    #[serde(rename = "3")]
    None {
        /// An account that has this person's user name.
        same_name: Option<UserId>,
        /// The names that a new account may get, the best one first.
        free: Vec<UserId>,
    },
}

/// What a room is.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PresentHead {
    /// Its title now.
    pub title: String,
    /// Direct, group or open.
    pub kind: RoomKind,
    /// Live, archived or deleted.
    pub life: RoomLife,
    /// Whether retention has removed the beginning of its log.
    pub has_expired: bool,
}

/// A page of a room's log, as far as it concerns an import.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PresentLog {
    /// The room.
    pub head: PresentHead,
    /// Imported messages, and all deleted ones, which no longer say where they came from.
    pub messages: Vec<PresentMessage>,
    /// Who was invited, joined, left or was removed here. Members that an import has made have no such event.
    pub came_or_went: Vec<UserId>,
    /// The seq behind which the next page begins, if there is one.
    pub next: Option<u64>,
    /// Whether people were brought in, who may have no event.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_brought_in: bool,
}

/// A message that a room has.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PresentMessage {
    /// Its author.
    pub user: UserId,
    /// Its cid.
    pub cid: Cid,
    /// When it was said, milliseconds since the epoch.
    pub at_ms: u64,
    /// How its text begins; `None`: it was deleted.
    pub first_words: Option<String>,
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
    /// The request is refused, for this reason.
    #[serde(rename = "4")]
    Refused(String),
    /// Accounts have the names of these people.
    #[serde(rename = "5")]
    NamesTaken(Vec<UserId>),
    /// In the order of the request.
    #[serde(rename = "6")]
    Forecast(Vec<AccountForecast>),
    /// `None`: there is no such room.
    #[serde(rename = "7")]
    Log(Option<PresentLog>),
    /// Those who have joined, and the user behind whom to go on; `None`: the page before was the last.
    #[serde(rename = "8")]
    Members(Vec<UserId>, Option<UserId>),
    /// In the order of the request.
    #[serde(rename = "9")]
    Known(Vec<bool>),
    /// The upload has begun.
    #[serde(rename = "10")]
    File(FileId),
    /// The issuer of single sign-on, and that of a product's subjects. Empty without any.
    #[serde(rename = "11")]
    Issuers(String, String),
    /// In the order of the request.
    #[serde(rename = "12")]
    Addresses(Vec<AddressMatch>),
    /// In the order of the request.
    #[serde(rename = "13")]
    Merged(Vec<RoomOutcome>),
    /// A sentence for each part of the request that was refused. The other parts are done.
    #[serde(rename = "14")]
    Refusals(Vec<String>),
}

#[cfg(test)]
mod tests {
    use madang_actors::runtime::wire::read;

    use super::*;
    use crate::test_values::check;

    #[test]
    fn what_imports_ask_and_hear_never_changes() {
        let user = UserId::parse("jun").unwrap();
        let (user_name, display_name) = ("j".to_owned(), "J".to_owned());
        let identity = IdentityId([1; 32]);
        let person = ImportedPerson {
            identity,
            account: None,
            user_name,
            display_name,
            suspended_for: None,
            subject: None,
        };
        let golden = format!("81a131929194c420{}c0a16aa14aa131", "01".repeat(32));
        check(&ImportRequest::People { people: vec![person.clone()], taken: TakenNames::Ask }, &golden);
        let of_product = ImportedPerson { subject: Some("s".to_owned()), ..person.clone() };
        check(&of_product, &format!("96c420{}c0a16aa14ac0a173", "01".repeat(32)));
        let guest = ImportedPerson { suspended_for: Some("g".to_owned()), ..person };
        check(
            &ImportRequest::Forecast(vec![guest]),
            &format!("81a1339195c420{}c0a16aa14aa167", "01".repeat(32)),
        );
        check(&ImportAnswer::People(vec![user.clone()]), "81a13191a36a756e");
        check(&ImportAnswer::NamesTaken(vec![user]), "81a13591a36a756e");
        check(&ImportAnswer::Done(3), "81a13203");

        check(&ImportAnswer::Refused("x".into()), "81a134a178");
    }

    #[test]
    fn what_imports_learn_of_rooms_and_accounts_never_changes() {
        let (room, id, user) = (RoomId([1; 16]), "01".repeat(16), UserId::parse("jun").unwrap());
        check(&ImportRequest::Log { room, after: 3 }, &format!("81a13492c410{id}03"));
        check(&ImportRequest::Members { room, after: None }, &format!("81a13592c410{id}c0"));
        check(&ImportRequest::BroughtIn { room, after: None }, &format!("81a13792c410{id}c0"));
        let none = AccountForecast::None { same_name: None, free: Vec::new() };
        let forecasts =
            vec![AccountForecast::Has(user.clone()), AccountForecast::Deleted(user.clone()), none];
        check(&ImportAnswer::Forecast(forecasts), "81a1369381a131a36a756e81a132a36a756e81a13392c090");
        let head =
            PresentHead { title: "t".into(), kind: RoomKind::Open, life: RoomLife::Live, has_expired: false };
        let message =
            PresentMessage { user: user.clone(), cid: Cid::parse("c").unwrap(), at_ms: 7, first_words: None };
        let log = PresentLog {
            head,
            messages: vec![message],
            came_or_went: Vec::new(),
            next: None,
            has_brought_in: false,
        };
        check(&ImportAnswer::Log(Some(log)), "81a1379494a174a133a131c29194a36a756ea16307c090c0");
        check(&ImportAnswer::Members(vec![user], None), "81a1389291a36a756ec0");
    }

    #[test]
    fn requests_about_files_and_known_messages_never_change() {
        let (room, file, id) = (RoomId([1; 16]), FileId([1; 16]), format!("c410{}", "01".repeat(16)));
        let (user, cid) = (UserId::parse("jun").unwrap(), Cid::parse("c").unwrap());
        check(&ImportRequest::CheckBulk(3), "81a13803");
        check(
            &ImportRequest::Known(room, vec![(user.clone(), cid.clone())]),
            &format!("81a13992{id}9192a36a756ea163"),
        );
        let begin = ImportRequest::BeginFile { room, user: user.clone(), name: "n".into(), bytes: 3 };
        check(&begin, &format!("81a2313094{id}a36a756ea16e03"));
        check(
            &ImportRequest::WriteFile(room, file, 2, Bytes::from_static(b"x")),
            &format!("81a2313194{id}{id}02c40178"),
        );
        check(&ImportAnswer::Known(vec![true]), "81a13991c3");
        check(&ImportAnswer::File(file), &format!("81a23130{id}"));
    }

    #[test]
    fn requests_about_logins_and_pins_never_change() {
        let (identity, id) = (IdentityId([1; 32]), format!("c420{}", "01".repeat(32)));
        check(&ImportRequest::Issuers, "a23133");
        check(&ImportRequest::Holder(identity), &format!("81a23134{id}"));
        let grant = ImportRequest::Grant(UserId::parse("jun").unwrap(), AccountGrant::Admin(identity));
        check(&grant, &format!("81a2313592a36a756e81a133{id}"));
        check(&AccountGrant::Mail(identity, "a".into()), &format!("81a13192{id}a161"));
        let subject = AccountGrant::Subject { issuer: "a".into(), subject: "b".into(), replaces: true };
        check(&subject, "81a13293a161a162c3");
        check(&ImportRequest::Pins(RoomId([1; 16])), &format!("81a23136c410{}", "01".repeat(16)));
        check(&ImportAnswer::Issuers("a".into(), "b".into()), "81a2313192a161a162");
    }

    #[test]
    fn requests_about_addresses_never_change() {
        use AddressMatch::{OtherImported, OtherOwn, Same, Unknown};
        let address = ExportedAddress { identity: IdentityId([1; 32]), address: "a".into() };
        let bytes = format!("92c420{}a161", "01".repeat(32));
        let compare = ImportRequest::CompareAddresses(vec![(address.clone(), UserId::parse("jun").unwrap())]);
        check(&compare, &format!("81a231379192{bytes}a36a756e"));
        check(&ImportRequest::NoteAddresses(vec![address]), &format!("81a2313891{bytes}"));
        let answer = ImportAnswer::Addresses(vec![Same, OtherImported, OtherOwn, Unknown]);
        check(&answer, "81a2313294a131a132a133a134");
    }

    proptest::proptest! {
        #[test]
        fn arbitrary_bytes_are_refused_or_read(bytes: Vec<u8>) {
            let _ = read::<ImportRequest>(&bytes);
            let _ = read::<ImportAnswer>(&bytes);
        }
    }
}
