//! Applies [`AccountOp::Guarded`]. It compares the ways into an account before and after the operation, so no operation
//! has to remember what it must announce, and one that changes nothing announces nothing.

use madang_model::StorageError;
use madang_model::id::{SessionId, UserId};
use madang_model::row::{
    AccountChange, AccountGuardRow, MailRow, OneTimeLink, ResetLinkMaker, ResetLinkRow, SecondFactorRow,
    UserRow, table,
};

use super::{guard, links, notifications, second_factor};
use crate::command::{AccountLinkOp, AccountOp, Announcement, GuardOp, Refusal, Reply, SecondFactorOp};
use crate::command_scope::{CommandScope, CommandStop};

/// The rows that decide who gets into an account.
struct WaysIn {
    account: UserRow,
    confirmed_address: Option<String>,
    reset: Option<ResetLinkRow>,
    factor: Option<SecondFactorRow>,
    guard: AccountGuardRow,
}

impl WaysIn {
    fn load(scope: &CommandScope<'_, '_>, user: &UserId) -> Result<Self, CommandStop> {
        let mail = scope.rows.load(table::MAIL, user)?;
        Ok(Self {
            account: scope.rows.load(table::USER, user)?.ok_or(Refusal::NoUser)?,
            confirmed_address: mail.filter(|mail| mail.is_confirmed).map(|mail| mail.address),
            reset: scope.rows.load(table::RESET_LINK, user)?,
            factor: second_factor::enabled(scope, user)?,
            guard: guard::load(scope, user)?,
        })
    }
}

/// Whether the operation must be guarded, whoever submits it. A logout is guarded only if another session asks for it.
pub fn may_change(op: &AccountOp) -> bool {
    use AccountOp as Op;
    match op {
        Op::SetPassword { .. }
        | Op::GivePassword { .. }
        | Op::Link(_)
        | Op::SecondFactor(_)
        | Op::WithCode { .. }
        | Op::EndSession { .. }
        | Op::Delete { .. }
        | Op::Erase { .. }
        | Op::Guard(_) => true,
        Op::SignUp { .. }
        | Op::SignUpInvited { .. }
        | Op::SignUpIdentity { .. }
        | Op::Readmit { .. }
        | Op::OpenSession { .. }
        | Op::OpenIdentitySession { .. }
        | Op::LogIn { .. }
        | Op::CloseSession(_)
        | Op::WipeSession(_)
        | Op::SessionSeen(_)
        | Op::RenewPassword { .. }
        | Op::SetProfile { .. }
        | Op::SetPicture(_)
        | Op::SetRoom { .. }
        | Op::SetSaved { .. }
        | Op::SetSections { .. }
        | Op::Contact(_)
        | Op::Presence(_)
        | Op::Notification(_)
        | Op::Bot(_)
        | Op::Server(_)
        | Op::KeyPackages(_)
        | Op::Guarded { .. } => false,
    }
}

/// Asserts that [`may_change`] knows of an operation that has changed the password. Only builds with assertions pass a hash.
pub(super) fn assert_password_guarded(op: &AccountOp, hash_before: Option<&str>, row: &UserRow) {
    let is_unchanged = hash_before.is_none_or(|hash| hash == row.password_hash);
    // A renewal stores another hash of the same password.
    debug_assert!(
        is_unchanged || may_change(op) || matches!(op, AccountOp::RenewPassword { .. }),
        "invariant: only a guarded operation changes a password"
    );
}

/// Applies `op`, for which `session` has asked, and announces what it has changed.
pub(super) fn decide(
    scope: &mut CommandScope<'_, '_>,
    (user, session): (&UserId, Option<SessionId>),
    op: &AccountOp,
) -> Result<Option<Reply>, CommandStop> {
    let before = WaysIn::load(scope, user)?;
    let reply = apply(scope, (user, session), &before, op)?;
    let (op, mut after) = (op.bare(), WaysIn::load(scope, user)?);
    if !after.account.is_deleted() && after.account.password_hash != before.account.password_hash {
        end_with_password(scope, user, &before, op)?;
        after = WaysIn::load(scope, user)?;
    }
    let changes = changes(&before, &after, op, session);
    if changes.is_empty() {
        return Ok(reply);
    }
    if !after.account.is_deleted() && after.account.bot_owner().is_none() {
        for change in &changes {
            notifications::announce(scope, (user, session), *change, author(op).unwrap_or(user))?;
        }
    }
    let announced = Announcement { changes, address: before.confirmed_address, outbox: scope.outbox.clone() };
    Ok(Some(Reply::Announced(Box::new(announced))))
}

/// Like the operation without a guard, but a confirmed address stays until the next one is confirmed.
fn apply(
    scope: &mut CommandScope<'_, '_>,
    (user, session): (&UserId, Option<SessionId>),
    before: &WaysIn,
    op: &AccountOp,
) -> Result<Option<Reply>, CommandStop> {
    let mut row = before.guard.clone();
    match (op, row.pending_mail.take()) {
        (AccountOp::Link(AccountLinkOp::SetMail { address, hash, for_ms, checked }), _)
            if before.confirmed_address.is_some() && *checked == before.account.password_hash =>
        {
            let link = Some(OneTimeLink { hash: *hash, made_ms: scope.at_ms, for_ms: *for_ms });
            row.pending_mail =
                Some((MailRow { address: address.clone(), is_confirmed: false, link }, session));
        }
        (AccountOp::Link(AccountLinkOp::ConfirmMail { hash }), Some((pending, by)))
            if pending.link.is_some_and(|link| link.opens(hash, scope.at_ms)) =>
        {
            links::remove_mail(scope, user)?;
            links::confirm_mail(scope, user, pending.address)?;
            row.mail_by = by;
        }
        (AccountOp::Link(AccountLinkOp::SetMail { .. }), _) => {
            super::decide(scope, user, op)?;
            row.mail_by = session;
        }
        (AccountOp::Link(AccountLinkOp::RemoveMail), _) => {
            super::decide(scope, user, op)?;
            row.mail_by = None;
        }
        _ => return super::decide(scope, user, op),
    }
    guard::save(scope, user, &row)?;
    Ok(None)
}

/// A new password ends what somebody with the old one may have left: an address, and waits after wrong guesses.
fn end_with_password(
    scope: &mut CommandScope<'_, '_>,
    user: &UserId,
    before: &WaysIn,
    op: &AccountOp,
) -> Result<(), StorageError> {
    let set_by = before.guard.mail_by;
    // The session whose address stays, and the session that goes on.
    let (trusted, kept) = match (op, before.reset.as_ref().map(|reset| &reset.maker)) {
        (AccountOp::SetPassword { keep, .. }, _) => (Some(*keep), Some(*keep)),
        (AccountOp::Link(AccountLinkOp::UseReset { session, .. }), Some(ResetLinkMaker::Device(maker))) => {
            (Some(*maker), Some(*session))
        }
        (AccountOp::Link(AccountLinkOp::UseReset { session, .. }), Some(ResetLinkMaker::Mail(_))) => {
            (set_by, Some(*session))
        }
        _ => (None, None),
    };
    let mail_by = set_by.filter(|by| Some(*by) == trusted).and(kept);
    if set_by.is_some() && mail_by.is_none() {
        links::remove_mail(scope, user)?;
    }
    if let Some(factor) = second_factor::enabled(scope, user)? {
        scope.rows.save(table::SECOND_FACTOR, user, &SecondFactorRow { wrong: 0, wrong_ms: 0, ..factor })?;
    }
    let given_ms = matches!(op, AccountOp::GivePassword { .. }).then_some(scope.at_ms);
    let proofs = before.guard.proofs.iter().filter(|(proved, _)| Some(*proved) == kept).copied().collect();
    guard::save(scope, user, &AccountGuardRow { proofs, given_ms, mail_by, ..AccountGuardRow::default() })
}

fn changes(
    before: &WaysIn,
    after: &WaysIn,
    op: &AccountOp,
    session: Option<SessionId>,
) -> Vec<AccountChange> {
    use AccountChange as Change;
    if after.account.is_deleted() {
        return Vec::from_iter((!before.account.is_deleted()).then_some(Change::Deleted));
    }
    let password = (after.account.password_hash != before.account.password_hash).then_some(match op {
        AccountOp::GivePassword { .. } => Change::PasswordGiven,
        AccountOp::Link(_) => Change::PasswordReset,
        _ => Change::PasswordChanged,
    });
    let address = (after.confirmed_address != before.confirmed_address).then_some(
        if after.confirmed_address.is_some() { Change::MailConfirmed } else { Change::MailRemoved },
    );
    // Anybody can have a link mailed, and the mail is its own notice.
    let link = after.reset.as_ref().filter(|reset| !matches!(reset.maker, ResetLinkMaker::Mail(_)));
    let link = (link.is_some() && after.reset != before.reset).then_some(Change::ResetLinkMade);
    let factor = match (&before.factor, &after.factor) {
        (None, Some(_)) => Some(Change::FactorAdded),
        (Some(_), None) => Some(Change::FactorRemoved),
        (Some(old), Some(new)) if new.wrong > old.wrong && new.wrong == second_factor::WRONG_CODES_FREE => {
            Some(Change::WrongCodes)
        }
        (Some(old), Some(new)) if new.recovery.iter().any(|code| !old.recovery.contains(code)) => {
            Some(Change::RecoveryCodesRenewed)
        }
        _ => None,
    };
    let other = match op {
        AccountOp::Link(AccountLinkOp::SetMail { .. }) => Some(Change::MailSet),
        AccountOp::CloseSession(ended)
        | AccountOp::WipeSession(ended)
        | AccountOp::EndSession { session: ended, .. } => (Some(*ended) != session
            && before.account.sessions.contains(ended))
        .then_some(Change::SessionEnded),
        AccountOp::Guard(GuardOp::WrongPassword(from)) => guard::wrong_passwords(&after.guard, *from)
            .is_some_and(|wrong| wrong.count == guard::WRONG_PASSWORDS_FREE)
            .then_some(Change::WrongPasswords),
        AccountOp::Guard(GuardOp::Announce { change, .. }) => Some(*change),
        _ => None,
    };
    [password, address, link, factor, other].into_iter().flatten().collect()
}

/// Who has asked for the operation, if it was not the user.
fn author(op: &AccountOp) -> Option<&UserId> {
    match op {
        AccountOp::GivePassword { by, .. }
        | AccountOp::EndSession { by, .. }
        | AccountOp::SecondFactor(SecondFactorOp::Remove { by })
        | AccountOp::Guard(GuardOp::Announce { by, .. }) => Some(by),
        AccountOp::Link(AccountLinkOp::MakeReset { maker, .. }) => maker.staff(),
        _ => None,
    }
}
