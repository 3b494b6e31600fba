//! Requests of operators about accounts, and the answers, as MessagePack. The number of a variant (its serde
//! name) and the order of fields never change; new fields come last, with `#[serde(default)]`.

use madang_model::id::{LinkId, SessionId, UserId};
use madang_model::row::{BotScopes, RoomLink, StaffRole, Until};
use serde::{Deserialize, Serialize};

use super::credentials::{CredentialCursor, CredentialId, CredentialPage};
use crate::service::{IssuedServerKey, ServerKeyView};

/// What an operator asks a node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum AccountRequest {
    /// A page of accounts.
    #[serde(rename = "1")]
    List {
        /// The beginning of a user name, or of a word of a display name. Empty: all accounts, by user name.
        search: String,
        /// Accounts on the page.
        limit: u32,
        /// `next` of the previous page.
        next: Option<String>,
    },
    /// One account.
    #[serde(rename = "2")]
    Show(UserId),
    /// Replaces the password with a random one, and ends all sessions.
    #[serde(rename = "3")]
    RenewPassword(UserId),
    /// Suspends a user from the whole cluster.
    #[serde(rename = "4")]
    Suspend {
        /// The user.
        user: UserId,
        /// For how long; `None`: until the user is restored.
        for_ms: Option<u64>,
        /// The reason, shown to the user; may be empty.
        reason: String,
    },
    /// Lifts a suspension.
    #[serde(rename = "5")]
    Restore(UserId),
    /// Gives a user a role in the staff; `None` takes it away.
    #[serde(rename = "6")]
    Appoint {
        /// The user.
        user: UserId,
        /// The role.
        role: Option<StaffRole>,
    },
    /// Creates an account with a random password, whoever may sign up.
    #[serde(rename = "7")]
    Add {
        /// The user name.
        user: UserId,
        /// The name that others see; `None`: the user name.
        display_name: Option<String>,
    },
    /// Makes an invitation to sign up.
    #[serde(rename = "8")]
    Invite {
        /// For how long it is valid; `None`: until it is revoked.
        for_ms: Option<u64>,
        /// How many people it admits; `None`: any number.
        uses_max: Option<u32>,
    },
    /// The valid invitations to sign up.
    #[serde(rename = "9")]
    Invitations,
    /// Revokes an invitation to sign up.
    #[serde(rename = "10")]
    RevokeInvitation(LinkId),
    /// Deletes an account for good.
    #[serde(rename = "11")]
    Delete(UserId),
    /// The same with all that its user has written. From format 16 on.
    #[serde(rename = "17")]
    Erase(UserId),
    /// Lets the user of a deleted account, who logs in elsewhere, have a new one.
    #[serde(rename = "12")]
    Readmit(UserId),
    /// Removes the second factor of an account.
    #[serde(rename = "30")]
    RemoveSecondFactor(UserId),
    /// A page of the credentials that wait after a restore.
    #[serde(rename = "50")]
    WaitingCredentials(Option<CredentialCursor>),
    /// Revokes one of them.
    #[serde(rename = "51")]
    RevokeCredential(CredentialId),
    /// Makes a server key.
    #[serde(rename = "13")]
    CreateKey {
        /// What the audit log calls it.
        name: String,
        /// What it may do.
        scopes: BotScopes,
    },
    /// The server keys.
    #[serde(rename = "14")]
    Keys,
    /// Ends a server key.
    #[serde(rename = "15")]
    RevokeKey(SessionId),
    /// Makes a link with which a user chooses a new password.
    #[serde(rename = "16")]
    ResetLink(UserId),
    /// The link with which the first admin signs up. From format 16 on.
    #[serde(rename = "40")]
    FirstAdmin,
    /// Why a user was notified or not.
    #[serde(rename = "60")]
    Notifications(UserId),
    /// Sends a test push to a user's devices.
    #[serde(rename = "61")]
    TestPush(UserId),
}

/// The answer of a node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum AccountAnswer {
    #[serde(rename = "1")]
    List(AccountPage),
    #[serde(rename = "2")]
    Show(AccountDetails),
    /// The new password.
    #[serde(rename = "3")]
    Password(String),
    #[serde(rename = "4")]
    Done,
    #[serde(rename = "5")]
    Refused(AccountRefusal),
    #[serde(rename = "6")]
    Invitations(Vec<RoomLink>),
    #[serde(rename = "7")]
    Key(IssuedServerKey),
    #[serde(rename = "8")]
    Keys(Vec<ServerKeyView>),
    /// `None`: the cluster has nothing to confirm.
    #[serde(rename = "50")]
    Credentials(Option<CredentialPage>),
    /// The code of a reset link, and when it expires.
    #[serde(rename = "9")]
    ResetLink(String, u64),
    /// The JSON that a server key gets for the same request.
    #[serde(rename = "60")]
    Json(String),
}

/// Why a node refuses.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum AccountRefusal {
    /// There is no such user.
    #[serde(rename = "1")]
    NoUser(UserId),
    /// The user has a role in the staff.
    #[serde(rename = "2")]
    OfStaff(UserId),
    /// The settings of the node make this user an admin.
    #[serde(rename = "3")]
    InSettings(UserId),
    /// Another reason, in a sentence.
    #[serde(rename = "4")]
    Other(String),
}

/// A page of accounts.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccountPage {
    /// The accounts.
    pub accounts: Vec<AccountSummary>,
    /// Where the next page starts, if there is one.
    pub next: Option<String>,
}

/// An account in a list.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccountSummary {
    /// The user name.
    pub user: UserId,
    /// The name that others see.
    pub display_name: String,
    /// When the account was created, milliseconds since the epoch.
    pub created_ms: u64,
    /// The number of devices that are logged in.
    pub devices: u32,
    /// The role in the staff.
    pub role: Option<StaffRole>,
    /// The suspension that holds now.
    pub suspended: Option<AccountSuspension>,
    /// Whether its user logs in at an issuer.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub logs_in_elsewhere: bool,
}

/// A suspension.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccountSuspension {
    /// Who decided it.
    pub by: UserId,
    /// When, milliseconds since the epoch.
    pub at_ms: u64,
    /// When it ends.
    pub until: Until,
    /// The reason; may be empty.
    pub reason: String,
}

/// Everything that operators see of one account.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccountDetails {
    /// What a list shows.
    pub summary: AccountSummary,
    /// The number of rooms that the user is in.
    pub rooms: u32,
    /// The devices that are logged in, oldest first.
    pub devices: Vec<AccountDevice>,
    /// Whether its logins need a code.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_second_factor: bool,
}

/// A device that is logged in.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccountDevice {
    /// Its name; may be empty.
    pub device: String,
    /// When it logged in, milliseconds since the epoch.
    pub created_ms: u64,
    /// When it was last active, milliseconds since the epoch.
    pub seen_ms: u64,
    /// Whether it is connected now.
    pub online: bool,
}

#[cfg(test)]
mod tests {
    use madang_actors::runtime::wire::read;

    use super::*;
    use crate::test_values::check;

    #[test]
    fn what_operators_ask_and_hear_about_accounts_never_changes() {
        let user = UserId::parse("jun").unwrap();
        let jun = "a36a756e";
        let list = AccountRequest::List { search: "ju".into(), limit: 5, next: None };
        check(&list, "81a13193a26a7505c0");
        check(&AccountRequest::Show(user.clone()), &format!("81a132{jun}"));
        check(&AccountRequest::RenewPassword(user.clone()), &format!("81a133{jun}"));
        let suspend = AccountRequest::Suspend { user: user.clone(), for_ms: Some(6), reason: "x".into() };
        check(&suspend, &format!("81a13493{jun}06a178"));
        check(&AccountRequest::Restore(user.clone()), &format!("81a135{jun}"));
        let appoint = AccountRequest::Appoint { user: user.clone(), role: Some(StaffRole::Admin) };
        check(&appoint, &format!("81a13692{jun}a132"));
        let add = AccountRequest::Add { user: user.clone(), display_name: None };
        check(&add, &format!("81a13792{jun}c0"));
        check(&AccountRequest::Invite { for_ms: Some(5), uses_max: None }, "81a1389205c0");
        check(&AccountRequest::Invitations, "a139");
        check(&AccountRequest::FirstAdmin, "a23430");
        check(&AccountRequest::Notifications(user.clone()), &format!("81a23630{jun}"));
        check(&AccountRequest::TestPush(user.clone()), &format!("81a23631{jun}"));
        check(&AccountAnswer::Json("1".into()), "81a23630a131");
        let link = LinkId([4; 16]);
        check(&AccountRequest::RevokeInvitation(link), &format!("81a23130c410{}", "04".repeat(16)));
        check(&AccountRequest::RemoveSecondFactor(user.clone()), &format!("81a23330{jun}"));
        check(&AccountRequest::Delete(user.clone()), &format!("81a23131{jun}"));
        check(&AccountRequest::Erase(user.clone()), &format!("81a23137{jun}"));
        check(&AccountRequest::Readmit(user.clone()), &format!("81a23132{jun}"));
        check(&AccountAnswer::Invitations(Vec::new()), "81a13690");
        let suspended =
            Some(AccountSuspension { by: user.clone(), at_ms: 1, until: Until(2), reason: "x".into() });
        let (display_name, role) = ("Jun".to_owned(), None);
        let summary = AccountSummary {
            user: user.clone(),
            display_name,
            created_ms: 7,
            devices: 1,
            role,
            suspended,
            logs_in_elsewhere: false,
        };
        let golden = format!("96{jun}a34a756e0701c094{jun}0102a178");
        let elsewhere = AccountSummary { suspended: None, logs_in_elsewhere: true, ..summary.clone() };
        check(&elsewhere, &format!("97{jun}a34a756e0701c0c0c3"));
        let page = AccountPage { accounts: vec![summary.clone()], next: None };
        check(&AccountAnswer::List(page), &format!("81a1319291{golden}c0"));
        let device = AccountDevice { device: "d".into(), created_ms: 3, seen_ms: 4, online: true };
        let details = AccountDetails { summary, rooms: 5, devices: vec![device], has_second_factor: false };
        let with_factor = AccountDetails { has_second_factor: true, ..details.clone() };
        check(&with_factor, &format!("94{golden}059194a1640304c3c3"));
        check(&AccountAnswer::Show(details), &format!("81a13293{golden}059194a1640304c3"));
        check(&AccountAnswer::Password("p".into()), "81a133a170");
        check(&AccountAnswer::Done, "a134");
        for (refusal, golden) in [
            (AccountRefusal::NoUser(user.clone()), format!("81a131{jun}")),
            (AccountRefusal::OfStaff(user.clone()), format!("81a132{jun}")),
            (AccountRefusal::InSettings(user), format!("81a133{jun}")),
            (AccountRefusal::Other("x".into()), "81a134a178".to_owned()),
        ] {
            check(&AccountAnswer::Refused(refusal), &format!("81a135{golden}"));
        }
    }

    #[test]
    fn what_operators_ask_and_hear_about_keys_never_changes() {
        let (id, scopes) = (SessionId([4; 16]), [madang_model::row::BotScope::Send].into_iter().collect());
        let id_bytes = format!("c410{}", "04".repeat(16));
        check(&AccountRequest::CreateKey { name: "k".into(), scopes }, "81a2313392a16b02");
        check(&AccountRequest::Keys, "a23134");
        check(&AccountRequest::RevokeKey(id), &format!("81a23135{id_bytes}"));
        let key = ServerKeyView { id, name: "k".into(), scopes, created_ms: 3, seen_ms: 4 };
        let golden = format!("95{id_bytes}a16b020304");
        check(&AccountAnswer::Keys(vec![key.clone()]), &format!("81a13891{golden}"));
        check(
            &AccountAnswer::Key(IssuedServerKey { key, token: "t".into() }),
            &format!("81a13792{golden}a174"),
        );
    }

    proptest::proptest! {
        #[test]
        fn arbitrary_bytes_are_refused_or_read(bytes: Vec<u8>) {
            let _ = read::<AccountRequest>(&bytes);
            let _ = read::<AccountAnswer>(&bytes);
        }
    }
}
