//! What `madang user` says to people. Pure.

use std::fmt::Write;

use jiff::Timestamp;
use madang_model::id::UserId;
use madang_model::row::StaffRole;

use super::MessageFate;
use super::invitations::InvitationReport;
use super::report::{
    AccountReport, AccountsReport, DetailsReport, PasswordReport, SuspensionReport, role_name,
};
use crate::cli::operator::status_text::time;
use crate::cli::operator::tables;
use crate::cli::output::printable;

const DAY_MS: u64 = 24 * 60 * 60 * 1_000;

/// The table of accounts, and how to see more of them.
pub(super) fn accounts(report: &AccountsReport, search: &str) -> String {
    if report.accounts.is_empty() {
        return match search {
            "" => "There are no accounts.\n".to_owned(),
            _ => format!("No name begins with `{search}`. `madang user list` shows all accounts.\n"),
        };
    }
    let rows = report.accounts.iter().map(|account| {
        let AccountReport { user, display_name, created_ms, devices, role, suspended, .. } = account;
        vec![
            user.to_string(),
            printable(display_name),
            date(*created_ms),
            devices.to_string(),
            role.unwrap_or("-").to_owned(),
            suspended.as_ref().map_or_else(|| "-".to_owned(), until),
            login(account).to_owned(),
        ]
    });
    let mut text =
        tables::of(&["user", "name", "created", "devices", "role", "suspended", "login"], &[3], rows);
    if let Some(next) = &report.next {
        let search = if search.is_empty() { String::new() } else { format!(" '{search}'") };
        let _ = write!(text, "\nMore: madang user list{search} --next {next}\n");
    }
    text
}

/// One account.
pub(super) fn details(report: &DetailsReport) -> String {
    let DetailsReport { account, second_factor, rooms, sessions } = report;
    let suspended = account.suspended.as_ref().map_or_else(
        || "no".to_owned(),
        |row| {
            let because =
                if row.reason.is_empty() { String::new() } else { format!(": {}", printable(&row.reason)) };
            format!("{}, by {} on {}{because}", until(row), row.by, date(row.at_ms))
        },
    );
    let mut text = String::new();
    for (name, value) in [
        ("user", account.user.to_string()),
        ("name", printable(&account.display_name)),
        ("created", date(account.created_ms)),
        (
            "login",
            format!("{}{}", login(account), if *second_factor { ", with a second factor" } else { "" }),
        ),
        ("role", account.role.unwrap_or("none").to_owned()),
        ("suspended", suspended),
        ("rooms", rooms.to_string()),
        ("devices", account.devices.to_string()),
    ] {
        let _ = writeln!(text, "{name:10} {value}");
    }
    if !sessions.is_empty() {
        text.push('\n');
        let rows = sessions.iter().map(|session| {
            let name = printable(&session.device);
            let name = if name.is_empty() { "-".to_owned() } else { name };
            let seen = if session.online { "now".to_owned() } else { minute(session.seen_ms) };
            vec![name, minute(session.created_ms), seen]
        });
        text.push_str(&tables::of(&["device", "login (UTC)", "seen (UTC)"], &[], rows));
    }
    text
}

/// Only the password, so that a script can take it as it is.
pub(super) fn password(report: &PasswordReport) -> String {
    format!("{}\n", report.password)
}

const DEADLINE: &str = "If auth.strong_passwords was set to true, it works for 7 days.";

/// What to do with a new password.
pub(super) fn new_password_note(user: &UserId) -> String {
    format!(
        "This is the new password of {user}. All devices are logged out. It can be changed in the account view. {DEADLINE}\n"
    )
}

/// What to do with the password of a new account.
pub(super) fn added_note(user: &UserId) -> String {
    format!("{user} can log in with this password, and change it in the account view. {DEADLINE}\n")
}

/// Only the address, or the code, so that a script can take it as it is.
pub(super) fn invitation(report: &InvitationReport) -> String {
    format!("{}\n", report.address.as_ref().unwrap_or(&report.code))
}

/// Whom an invitation admits, and how long.
pub(super) fn invitation_note(report: &InvitationReport) -> String {
    let people = match report.uses_max {
        Some(1) => "One person".to_owned(),
        Some(people) => format!("{people} people"),
        None => "Anybody".to_owned(),
    };
    let until =
        report.until_ms.map(|until_ms| format!(" until {} UTC", minute(until_ms))).unwrap_or_default();
    let address = address_note(report.address.as_deref(), "sign-up");
    format!("{people} can sign up with it{until}.\n{address}")
}

/// Who can use a reset link, and how long.
pub(super) fn reset_link_note(user: &UserId, expires_ms: u64, address: Option<&str>) -> String {
    let (until, address) = (minute(expires_ms), address_note(address, "reset"));
    format!("Give it only to {user}: it sets a new password, once, until {until} UTC.\n{address}")
}

/// What to do if the address of a link is unknown, or of no use to others. `route` follows the `#` in it.
fn address_note(address: Option<&str>, route: &str) -> String {
    match address {
        Some(address)
            if ["://127.", "://[::1]", "://localhost"].iter().any(|host| address.contains(host)) =>
        {
            format!(
                "This address works only on the node's machine. For others, put the address at which they open the chat \
                 before /#{route}.\n"
            )
        }
        Some(_) => String::new(),
        None => format!("This is its code: add /#{route}/ and the code to the address of the chat.\n"),
    }
}

/// The table of invitations.
pub(super) fn invitations(reports: &[InvitationReport]) -> String {
    if reports.is_empty() {
        return "There is no valid invitation. `madang user invite` makes one.\n".to_owned();
    }
    let rows = reports.iter().map(|report| {
        let most = report.uses_max.map_or_else(|| "any number".to_owned(), |most| most.to_string());
        vec![
            report.invitation.to_string(),
            report.by.clone(),
            format!("{} of {most}", report.uses),
            report.until_ms.map_or_else(|| "revoked".to_owned(), minute),
            invitation(report).trim_end().to_owned(),
        ]
    });
    tables::of(&["invitation", "by", "used", "until (UTC)", "link"], &[], rows)
}

/// The question before a deletion: what goes, and what stays.
pub(super) fn delete_question(report: &DetailsReport, fate: MessageFate) -> String {
    let AccountReport { user, display_name, .. } = &report.account;
    let messages = match fate {
        MessageFate::Kept => "stay in their rooms, as those of a deleted user (`--messages` erases them)",
        MessageFate::Erased => "are erased in all rooms",
    };
    format!(
        "Deleting {user} ({}) logs all devices out, and removes the profile, the contacts and the memberships in {} \
         rooms. Rooms that {user} owns get another owner.\n\
         Messages and files {messages}. Nobody else gets the name {user}. This \
         cannot be undone, unlike `madang user suspend {user}`.\n\
         Delete {user}? [y/N] ",
        printable(display_name),
        report.rooms
    )
}

pub(super) fn suspended(user: &UserId, for_ms: Option<u64>) -> String {
    match for_ms {
        Some(for_ms) => {
            format!("{user} is logged out and suspended for {}\n", duration(for_ms))
        }
        None => format!("{user} is logged out and suspended until `madang user restore {user}`\n"),
    }
}

pub(super) fn appointed(user: &UserId, role: Option<StaffRole>) -> String {
    match role {
        Some(role) => format!("{user} is {} {} now\n", article(role), role_name(role)),
        None => format!("{user} has no role in the staff now\n"),
    }
}

/// Where the user logs in.
fn login(account: &AccountReport) -> &'static str {
    if account.logs_in_elsewhere { "elsewhere" } else { "here" }
}

fn article(role: StaffRole) -> &'static str {
    match role {
        StaffRole::Moderator => "a",
        StaffRole::Admin => "an",
    }
}

fn until(row: &SuspensionReport) -> String {
    row.until_ms.map_or_else(|| "permanently".to_owned(), |until_ms| format!("until {}", minute(until_ms)))
}

fn duration(lasts_ms: u64) -> String {
    match (lasts_ms / DAY_MS, lasts_ms % DAY_MS) {
        (0, _) => time(lasts_ms),
        (1, 0) => "1 day".to_owned(),
        (days, 0) => format!("{days} days"),
        (days, rest_ms) => format!("{days} d {}", time(rest_ms)),
    }
}

/// A day in UTC, such as 2026-12-23.
pub(in crate::cli) fn date(at_ms: u64) -> String {
    timestamp(at_ms).strftime("%Y-%m-%d").to_string()
}

/// A minute in UTC, such as 2026-12-23 07:05.
pub(super) fn minute(at_ms: u64) -> String {
    timestamp(at_ms).strftime("%Y-%m-%d %H:%M").to_string()
}

/// A time after the year 9999 is shown as the last one that the calendar has.
pub(super) fn timestamp(at_ms: u64) -> Timestamp {
    let at_ms = i64::try_from(at_ms).unwrap_or(i64::MAX);
    Timestamp::from_millisecond(at_ms).unwrap_or(Timestamp::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_are_told_as_dates() {
        for (at_ms, told) in [
            (0, "1970-01-01 00:00"),
            (951_782_400_000, "2000-02-29 00:00"),
            (1_798_757_940_000, "2026-12-31 22:59"),
            (4_107_542_400_000, "2100-03-01 00:00"),
            (u64::MAX, "9999-12-30 22:00"),
        ] {
            assert_eq!(minute(at_ms), told);
        }
        assert_eq!(
            [duration(60_000), duration(DAY_MS), duration(7 * DAY_MS)],
            ["1 min 0 s", "1 day", "7 days"]
        );
        assert_eq!(duration(DAY_MS + 3_600_000), "1 d 1 h 0 min");
    }

    #[test]
    fn a_list_says_how_it_goes_on_and_a_name_cannot_write_to_the_terminal() {
        let account = AccountReport {
            user: UserId::parse("jun").unwrap(),
            display_name: "J\u{1b}[2J\u{202e}n".to_owned(),
            created_ms: 0,
            devices: 2,
            role: Some("admin"),
            suspended: None,
            logs_in_elsewhere: true,
        };
        let report = AccountsReport { accounts: vec![account], next: Some("abc".to_owned()) };
        let expected = " \
 user  name     created     devices  role   suspended  login
 jun   J [2J n  1970-01-01        2  admin  -          elsewhere

More: madang user list 'ju' --next abc
";
        assert_eq!(accounts(&report, "ju"), expected);
        let none = AccountsReport { accounts: Vec::new(), next: None };
        assert!(accounts(&none, "ju").contains("`madang user list` shows all"));
        assert_eq!(accounts(&none, ""), "There are no accounts.\n");
    }
}
