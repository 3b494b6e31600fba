//! The handlers of accounts, as the staff sees and changes them.

use madang_protocol::Operation;
use madang_protocol::accounts::Empty;
use madang_protocol::people::OfUser;
use madang_protocol::staff::accounts as json;
use madang_protocol::staff::suspension::Suspension;
use madang_service::service::caller::Caller;
use madang_service::service::operators::AccountSummary;
use madang_service::service::{AccountView, PeopleList, ServiceError};

use super::dispatch::Operations;
use super::room_settings::until_ms;
use super::staff::staff_role;
use super::{page_items, responses};

pub(super) async fn list(
    operations: &Operations,
    caller: &Caller,
    ask: json::FindAccounts,
) -> Result<json::Accounts, ServiceError> {
    let limit = page_items(Operation::Accounts, ask.limit);
    let search = ask.search.as_ref().map_or("", |search| search.as_str());
    let PeopleList { items, next, completeness } =
        operations.service.accounts_for_staff(caller, search, limit, ask.next.as_deref()).await?;
    Ok(json::Accounts {
        accounts: items.into_iter().map(account).collect(),
        next,
        stale: completeness.is_stale(),
        partial: completeness.is_partial(),
    })
}

pub(super) async fn show(
    operations: &Operations,
    caller: &Caller,
    ask: OfUser,
) -> Result<json::AccountWithSessions, ServiceError> {
    let AccountView { summary, rooms, sessions } =
        operations.service.account_for_staff(caller, &ask.user).await?;
    let sessions = responses::sessions(sessions, caller.session).sessions;
    Ok(json::AccountWithSessions { account: account(summary), rooms, sessions })
}

pub(super) async fn end_session(
    operations: &Operations,
    caller: &Caller,
    ask: json::EndSession,
) -> Result<Empty, ServiceError> {
    operations.service.end_session(caller, &ask.user, ask.session).await?;
    Ok(Empty {})
}

pub(super) async fn renew_password(
    operations: &Operations,
    caller: &Caller,
    ask: OfUser,
) -> Result<json::RenewedPassword, ServiceError> {
    let password = operations.service.give_password(caller, &ask.user).await?;
    Ok(json::RenewedPassword { password })
}

pub(super) async fn readmit(
    operations: &Operations,
    caller: &Caller,
    ask: OfUser,
) -> Result<Empty, ServiceError> {
    operations.service.readmit_for_staff(caller, &ask.user).await?;
    Ok(Empty {})
}

fn account(summary: AccountSummary) -> json::Account {
    let AccountSummary { user, display_name, created_ms, devices, role, suspended, logs_in_elsewhere } =
        summary;
    let suspended = suspended.map(|row| Suspension {
        user: user.clone(),
        by: row.by,
        at_ms: row.at_ms,
        until_ms: until_ms(row.until),
        reason: row.reason,
    });
    let role = role.map(|role| staff_role(Some(role)));
    json::Account { user, display_name, created_ms, devices, role, suspended, logs_in_elsewhere }
}
