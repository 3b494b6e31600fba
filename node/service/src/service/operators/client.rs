//! Asks a node about accounts, as an operator.

use madang_actors::runtime::wire::{WireError, read, write};
use madang_cluster::{ClusterError, Operator, ServiceId};
use madang_model::id::{LinkId, SessionId, UserId};
use madang_model::row::{BotScopes, RoomLink, StaffRole};
use madang_protocol::server::notifications::{NotificationReport, TestedDevices};
use serde::de::DeserializeOwned;

use super::credentials::{CredentialId, WaitingCredential};
use super::wire::{AccountAnswer, AccountDetails, AccountPage, AccountRefusal, AccountRequest};
use crate::service::{IssuedServerKey, ServerKeyView};

/// The answer of a node: what was asked for, or why it refuses.
pub type Answered<T> = Result<Result<T, AccountRefusal>, ClusterError>;

/// A page of accounts. `search`: the beginning of a name; empty: all.
pub async fn list(
    node: &Operator,
    search: String,
    limit: u32,
    next: Option<String>,
) -> Answered<AccountPage> {
    match ask(node, AccountRequest::List { search, limit, next }).await? {
        AccountAnswer::List(page) => Ok(Ok(page)),
        other => refused(other),
    }
}

/// One account.
pub async fn show(node: &Operator, user: UserId) -> Answered<AccountDetails> {
    match ask(node, AccountRequest::Show(user)).await? {
        AccountAnswer::Show(details) => Ok(Ok(details)),
        other => refused(other),
    }
}

/// Why a user was notified or not.
pub async fn notifications(node: &Operator, user: UserId) -> Answered<NotificationReport> {
    from_json(ask(node, AccountRequest::Notifications(user)).await?)
}

/// Sends a test push to a user's devices.
pub async fn test_push(node: &Operator, user: UserId) -> Answered<TestedDevices> {
    from_json(ask(node, AccountRequest::TestPush(user)).await?)
}

/// Gives an account a new random password, and ends all its sessions. Answers the password.
pub async fn renew_password(node: &Operator, user: UserId) -> Answered<String> {
    match ask(node, AccountRequest::RenewPassword(user)).await? {
        AccountAnswer::Password(password) => Ok(Ok(password)),
        other => refused(other),
    }
}

/// Makes a link with which a user chooses a new password. Answers its code, and when it expires.
pub async fn reset_link(node: &Operator, user: UserId) -> Answered<(String, u64)> {
    match ask(node, AccountRequest::ResetLink(user)).await? {
        AccountAnswer::ResetLink(code, expires_ms) => Ok(Ok((code, expires_ms))),
        other => refused(other),
    }
}

/// Suspends a user from the whole cluster; without `for_ms` until the user is restored.
pub async fn suspend(node: &Operator, user: UserId, for_ms: Option<u64>, reason: String) -> Answered<()> {
    done(ask(node, AccountRequest::Suspend { user, for_ms, reason }).await?)
}

/// Lifts a suspension.
pub async fn restore(node: &Operator, user: UserId) -> Answered<()> {
    done(ask(node, AccountRequest::Restore(user)).await?)
}

/// Gives a user a role in the staff; `None` takes it away.
pub async fn appoint(node: &Operator, user: UserId, role: Option<StaffRole>) -> Answered<()> {
    done(ask(node, AccountRequest::Appoint { user, role }).await?)
}

/// Creates an account. Answers its password.
pub async fn add(node: &Operator, user: UserId, display_name: Option<String>) -> Answered<String> {
    match ask(node, AccountRequest::Add { user, display_name }).await? {
        AccountAnswer::Password(password) => Ok(Ok(password)),
        other => refused(other),
    }
}

/// Deletes an account for good.
pub async fn delete(node: &Operator, user: UserId) -> Answered<()> {
    done(ask(node, AccountRequest::Delete(user)).await?)
}

/// The same with all that its user has written.
pub async fn erase(node: &Operator, user: UserId) -> Answered<()> {
    done(ask(node, AccountRequest::Erase(user)).await?)
}

/// Lets the user of a deleted account, who logs in elsewhere, have a new one.
pub async fn readmit(node: &Operator, user: UserId) -> Answered<()> {
    done(ask(node, AccountRequest::Readmit(user)).await?)
}

/// Removes the second factor of an account, if it has one.
pub async fn remove_second_factor(node: &Operator, user: UserId) -> Answered<()> {
    done(ask(node, AccountRequest::RemoveSecondFactor(user)).await?)
}

/// Makes an invitation to sign up.
pub async fn invite(node: &Operator, for_ms: Option<u64>, uses_max: Option<u32>) -> Answered<Vec<RoomLink>> {
    links(ask(node, AccountRequest::Invite { for_ms, uses_max }).await?)
}

/// The link with which the first admin signs up.
pub async fn first_admin(node: &Operator) -> Answered<Vec<RoomLink>> {
    links(ask(node, AccountRequest::FirstAdmin).await?)
}

/// The valid invitations to sign up.
pub async fn invitations(node: &Operator) -> Answered<Vec<RoomLink>> {
    links(ask(node, AccountRequest::Invitations).await?)
}

/// Revokes an invitation to sign up.
pub async fn revoke_invitation(node: &Operator, link: LinkId) -> Answered<()> {
    done(ask(node, AccountRequest::RevokeInvitation(link)).await?)
}

/// Makes a server key.
pub async fn create_key(node: &Operator, name: String, scopes: BotScopes) -> Answered<IssuedServerKey> {
    match ask(node, AccountRequest::CreateKey { name, scopes }).await? {
        AccountAnswer::Key(key) => Ok(Ok(key)),
        other => refused(other),
    }
}

/// The server keys, oldest first.
pub async fn keys(node: &Operator) -> Answered<Vec<ServerKeyView>> {
    match ask(node, AccountRequest::Keys).await? {
        AccountAnswer::Keys(keys) => Ok(Ok(keys)),
        other => refused(other),
    }
}

/// Ends a server key.
pub async fn revoke_key(node: &Operator, key: SessionId) -> Answered<()> {
    done(ask(node, AccountRequest::RevokeKey(key)).await?)
}

/// The credentials that wait after a restore. One may be there twice after a split. `None`: there is nothing to confirm.
pub async fn waiting_credentials(node: &Operator) -> Answered<Option<Vec<WaitingCredential>>> {
    let (mut credentials, mut from) = (Vec::new(), None);
    loop {
        let page = match ask(node, AccountRequest::WaitingCredentials(from)).await? {
            AccountAnswer::Credentials(Some(page)) => page,
            AccountAnswer::Credentials(None) => return Ok(Ok(None)),
            other => return refused(other),
        };
        credentials.extend(page.credentials);
        from = page.next;
        if from.is_none() {
            return Ok(Ok(Some(credentials)));
        }
    }
}

/// Revokes one of them.
pub async fn revoke_credential(node: &Operator, id: CredentialId) -> Answered<()> {
    done(ask(node, AccountRequest::RevokeCredential(id)).await?)
}

fn from_json<T: DeserializeOwned>(answer: AccountAnswer) -> Answered<T> {
    let AccountAnswer::Json(text) = answer else { return refused(answer) };
    serde_json::from_str(&text).map(Ok).map_err(|error| ClusterError::Unavailable {
        why: format!("the node runs another release than the command line: {error}"),
    })
}

fn links(answer: AccountAnswer) -> Answered<Vec<RoomLink>> {
    match answer {
        AccountAnswer::Invitations(links) => Ok(Ok(links)),
        other => refused(other),
    }
}

async fn ask(node: &Operator, request: AccountRequest) -> Result<AccountAnswer, ClusterError> {
    let odd = |error: WireError| ClusterError::Unavailable { why: error.to_string() };
    let answer = node.request(ServiceId::ACCOUNTS, write(&request).map_err(odd)?).await?;
    read(&answer).map_err(odd)
}

fn done(answer: AccountAnswer) -> Answered<()> {
    match answer {
        AccountAnswer::Done => Ok(Ok(())),
        other => refused(other),
    }
}

fn refused<T>(answer: AccountAnswer) -> Answered<T> {
    match answer {
        AccountAnswer::Refused(refusal) => Ok(Err(refusal)),
        other => {
            Err(ClusterError::Unavailable { why: format!("the node answers another question: {other:?}") })
        }
    }
}
