//! What `madang user show` says about notifications, and `madang user test-push`.

use std::fmt::Write;

use madang_model::id::{SessionId, UserId};
use madang_protocol::people::notifications::{AccountNotify, QuietTimes};
use madang_protocol::server::notifications::{
    DeviceResult, ExplainedNotification, NotificationOutcome, NotificationReport, NotifiedDevice,
    RoomNotifyChoice, TestedDevices,
};
use madang_service::service::operators::client;
use serde::Serialize;

use super::report::DetailsReport;
use super::text::{self, minute, timestamp};
use super::{Output, shown};
use crate::cli::operator::{tables, wait};
use crate::cli::output::printable;
use crate::cli::output::{CommandEnd, note};

/// Fills cells without a value.
const NOTHING: &str = "-";
/// The characters at the end of a session's id by which devices of the same name are told apart.
const SESSION_CHARS: usize = 4;

/// An account with its notifications.
#[derive(Debug, Serialize)]
struct ShownAccount {
    #[serde(flatten)]
    details: DetailsReport,
    /// `null`: the node cannot say, such as one of an older release.
    notifications: Option<NotificationReport>,
}

/// Shows an account, also if its notifications cannot be read.
pub(super) fn show(user: &UserId, Output { json, contact }: Output) -> anyhow::Result<CommandEnd> {
    let mut contact = contact.open()?;
    let (details, notifications) = wait(async {
        let details = contact.account(async |node| client::show(&node, user.clone()).await).await?;
        let notifications =
            contact.account(async |node| client::notifications(&node, user.clone()).await).await;
        Ok((details, notifications))
    })?;
    if let Err(error) = &notifications {
        note(&format!("The notifications of {user} are unavailable: {error}\n"));
    }
    let account = ShownAccount { details: DetailsReport::new(details), notifications: notifications.ok() };
    shown(json, &account, |account| {
        text::details(&account.details) + &account.notifications.as_ref().map(report).unwrap_or_default()
    })
}

/// Sends a test push. It ends well only if a push service has accepted it, and none has failed.
pub(super) fn test_push(user: &UserId, Output { json, contact }: Output) -> anyhow::Result<CommandEnd> {
    let mut contact = contact.open()?;
    let tested = wait(async {
        Ok(contact.account(async |node| client::test_push(&node, user.clone()).await).await?)
    })?;
    shown(json, &tested, |TestedDevices { devices }| {
        if devices.is_empty() {
            return format!("No device of {user} is subscribed to notifications, so nothing was sent.\n");
        }
        device_table(devices)
    })?;
    let mut results: Vec<_> =
        tested.devices.iter().filter_map(|device| Some(device.last.as_ref()?.result)).collect();
    results.retain(|result| *result != DeviceResult::NoPushService);
    let has_worked = !results.is_empty() && results.iter().all(|result| *result == DeviceResult::Delivered);
    Ok(if has_worked { CommandEnd::Done } else { CommandEnd::Unhealthy })
}

fn report(report: &NotificationReport) -> String {
    let paused =
        report.paused_until_ms.map_or_else(|| "no".to_owned(), |ms| format!("until {} UTC", minute(ms)));
    let quiet = match &report.quiet_hours {
        Some(QuietTimes { from, to, time_zone }) => format!("{from} to {to}, {}", printable(time_zone)),
        None => "none".to_owned(),
    };
    let mut text = format!(
        "\nNotifications\nnotify       {}\npaused       {paused}\nquiet hours  {quiet}\n",
        account_choice(report.notify)
    );
    if !report.rooms.is_empty() {
        let rows = report.rooms.iter().map(room_row);
        let _ = write!(text, "\n{}", tables::of(&["room", "notify", "silenced (UTC)"], &[], rows));
    }
    if !report.devices.is_empty() {
        let _ = write!(text, "\n{}", device_table(&report.devices));
    }
    let Some(since_ms) = report.recorded_since_ms else {
        return text
            + "\nThe record of the last notifications is unavailable: the node that keeps it does not respond, or runs \
               an older release.\n";
    };
    if report.notifications.is_empty() {
        let _ = writeln!(text, "\nNo notification since {} UTC, when the record begins.", second(since_ms));
        return text;
    }
    let rows = report.notifications.iter().map(|one| notification_row(one, &report.devices));
    let table = tables::of(&["time (UTC)", "reason", "from", "room", "outcome"], &[], rows);
    let _ = writeln!(text, "\n{table}\nThe record is complete since {} UTC.", second(since_ms));
    text
}

fn room_row(choice: &RoomNotifyChoice) -> Vec<String> {
    vec![
        choice.room.to_string(),
        choice.notify.map_or_else(|| NOTHING.to_owned(), api_name),
        choice.quiet_until_ms.map_or_else(|| NOTHING.to_owned(), |ms| format!("until {}", minute(ms))),
    ]
}

fn device_table(devices: &[NotifiedDevice]) -> String {
    let rows = devices.iter().map(|device| {
        let mut row = vec![
            device_name(device.session, devices),
            device.kind.map_or_else(|| "not subscribed".to_owned(), api_name),
        ];
        match &device.last {
            Some(last) => {
                let detail = last.detail.as_ref().map(|detail| format!(": {}", printable(detail)));
                row.push(second(last.at_ms));
                row.push(words(last.result) + &detail.unwrap_or_default());
            }
            None => row.extend([NOTHING.to_owned(), NOTHING.to_owned()]),
        }
        row
    });
    tables::of(&["device", "push", "time (UTC)", "last result"], &[], rows)
}

fn notification_row(one: &ExplainedNotification, devices: &[NotifiedDevice]) -> Vec<String> {
    let mut outcome = match one.outcome {
        NotificationOutcome::Looking => "looking at the room, so delayed".to_owned(),
        other => words(other),
    };
    if one.count > 1 {
        let _ = write!(outcome, ", with {} before it", one.count - 1);
    }
    let results =
        one.devices.iter().map(|it| format!("{}: {}", device_name(it.session, devices), words(it.result)));
    let results: Vec<_> = results.collect();
    if !results.is_empty() {
        let _ = write!(outcome, " ({})", results.join(", "));
    }
    let room = one.room.map_or_else(|| NOTHING.to_owned(), |room| room.to_string());
    vec![second(one.at_ms), words(one.reason), one.user.to_string(), room, outcome]
}

/// A device's name, with the end of its session's id unless the name tells it from the others.
fn device_name(session: SessionId, devices: &[NotifiedDevice]) -> String {
    let name = devices.iter().find(|device| device.session == session).map_or("logged out", |it| &it.device);
    if !name.is_empty() && devices.iter().filter(|device| device.device == name).count() == 1 {
        return printable(name);
    }
    let id = session.to_string();
    let end = id.get(id.len().saturating_sub(SESSION_CHARS)..).unwrap_or_default();
    format!("{} #{end}", printable(name)).trim_start().to_owned()
}

fn account_choice(notify: AccountNotify) -> &'static str {
    match notify {
        AccountNotify::Default => "default: all messages, but only mentions in rooms of more than 100 people",
        AccountNotify::All => "all: all messages",
        AccountNotify::Groups => {
            "groups: all messages, but only mentions in open rooms and in groups of more than 100 people"
        }
        AccountNotify::Mentions => "mentions: direct messages, mentions, replies and threads",
        AccountNotify::Nothing => "nothing: no messages",
    }
}

/// The name of a value in the API and in the manual.
fn api_name(value: impl Serialize) -> String {
    serde_json::json!(value).as_str().unwrap_or_default().to_owned()
}

fn words(value: impl Serialize) -> String {
    api_name(value).replace('_', " ")
}

/// A second in UTC, such as 2026-12-23 07:05:09.
fn second(at_ms: u64) -> String {
    timestamp(at_ms).strftime("%Y-%m-%d %H:%M:%S").to_string()
}
