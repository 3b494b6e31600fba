//! Writes what a team has said as an export of Slack.

use std::fmt::Write;
use std::path::Path;

use anyhow::Context;
use chrono::NaiveDate;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use serde_json::json;

use super::plan::{HistoryPlan, PROBES, PlannedRoom, TEAM_PEOPLE, person};
use super::texts::LineHalves;

/// The import holds one file in memory at a time.
const FILE_MESSAGES: usize = 10_000;
/// Of so many messages the last two are replies, in the thread of the one before them.
const THREAD_EVERY: usize = 25;

/// Writes the export into an empty folder.
pub(super) fn write(
    folder: &Path,
    plan: &HistoryPlan,
    team: usize,
    texts: &LineHalves,
) -> anyhow::Result<()> {
    let names: Vec<String> = (0..TEAM_PEOPLE).map(|number| person(team, number)).collect();
    let id = |name: &str| format!("U{team}{}", name.replace('-', "X").to_uppercase());
    let ids: Vec<String> = names.iter().map(|name| id(name)).collect();
    let (period_ms, mut listed) = (plan.period_ms(team), Vec::new());
    for room in plan.rooms_of(team) {
        let authors = ids.get(..room.people).context("a room has more people than its team")?;
        write_room(&folder.join(&room.title), &room, authors, period_ms, texts)?;
        let members: Vec<String> =
            authors.iter().cloned().chain(room.probes.iter().map(|name| id(name))).collect();
        listed.push(json!({
            "id": format!("G{}", room.seed), "name": room.title, "created": period_ms.0 / 1_000,
            "creator": ids.first(), "members": members,
        }));
    }
    let users =
        names.iter().map(String::as_str).chain(PROBES).map(|name| json!({"id": id(name), "name": name}));
    for (file, list) in
        [("users.json", users.collect()), ("channels.json", Vec::new()), ("groups.json", listed)]
    {
        std::fs::write(folder.join(file), serde_json::to_vec(&list)?)?;
    }
    Ok(())
}

/// The JSON is put together as text, since a tree of values for each message would cost as much as storing it.
fn write_room(
    folder: &Path,
    room: &PlannedRoom,
    authors: &[String],
    (begin_ms, length_ms): (u64, u64),
    texts: &LineHalves,
) -> anyhow::Result<()> {
    std::fs::create_dir(folder)?;
    let mut chance = StdRng::seed_from_u64(room.seed);
    let pause_us = (length_ms * 1_000 / room.messages as u64).max(1);
    let first_us = begin_ms * 1_000 + chance.random::<u64>() % pause_us;
    let time = |json: &mut String, field: &str, number: usize| {
        let at_us = first_us + pause_us * number as u64;
        write!(json, r#""{field}":"{}.{:06}","#, at_us / 1_000_000, at_us % 1_000_000)
    };
    let mut authors = authors.iter().cycle();
    // The dates in the names only put the files in order.
    for (first, day) in (0..room.messages).step_by(FILE_MESSAGES).zip(NaiveDate::default().iter_days()) {
        let mut json = String::new();
        for (number, author) in (first..room.messages.min(first + FILE_MESSAGES)).zip(&mut authors) {
            json.push_str(if number == first { "[{" } else { ",{" });
            time(&mut json, "ts", number)?;
            let behind_root = (number % THREAD_EVERY).saturating_sub(THREAD_EVERY - 3);
            if behind_root > 0 {
                time(&mut json, "thread_ts", number - behind_root)?;
            }
            write!(json, r#""user":"{author}","text":""#)?;
            texts.push(&mut json, chance.random());
            json.push_str("\"}");
        }
        std::fs::write(folder.join(format!("{day}.json")), json + "]")?;
    }
    Ok(())
}
