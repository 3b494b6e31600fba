//! The account of an import, the same before and after it: each message, folder and person is imported or named as left
//! out.

use jiff::Timestamp;
use jiff::tz::TimeZone;
use madang_model::id::UserId;
use madang_model::row::{RoomKind, RoomLife};

use super::args::ImportChoices;
use super::logins;
use super::people::{AccountSource, PlannedPerson, suspended_for};
use super::plan::{ImportPlan, RoomFate, RoomPlan, direct_id};
use crate::import::{Remarks, some_of};
use crate::plural::counted;

/// Rooms, people, what is left out, what was guessed, the sum, and what is to be answered.
pub(super) fn whole(plan: &ImportPlan, choices: &ImportChoices) -> String {
    let zone = choices.time_zone.clone().unwrap_or(TimeZone::UTC);
    let imported = || plan.rooms.iter().filter(|room| room.is_imported());
    let needed = plan.needed();
    let people = plan.people.0.iter().filter(|(key, _)| needed.contains(key)).map(|(key, planned)| {
        let grants = plan.logins.grants.get(key).into_iter().flatten().map(logins::words);
        Vec::from_iter([person_line(planned)].into_iter().chain(grants)).join("; ")
    });
    let came: u64 = imported().map(|room| room.surveyed.whole.messages).sum();
    let (new, reactions) =
        imported().fold((0, 0), |sum, room| (sum.0 + room.new.messages, sum.1 + room.new.reactions));
    let of_rooms =
        plan.rooms.iter().filter(|room| !room.is_imported()).map(|room| room.surveyed.whole.messages);
    let of_folders = plan.remarks.folders.iter().map(|folder| folder.entries);
    let left: u64 = of_rooms.chain(of_folders).chain(plan.remarks.left_out.values().copied()).sum();
    let details = match plan.remarks.details.values().chain(plan.remarks.fields.values()).sum::<u64>() {
        0 => String::new(),
        count => format!("; {} also left out", counted(count, "detail is", "details are")),
    };
    [
        imported().map(|room| room_line(room, plan, &zone) + "\n").collect(),
        section("People, and their accounts", people),
        section("Left out", left_out(plan)),
        doubts(&plan.remarks),
        format!(
            "{}: {came} imported ({new} new, with {}), {left} left out{details}\n",
            counted(came + left, "entry", "entries"),
            counted(reactions, "reaction", "reactions")
        ),
        section(
            "To be answered before the import",
            plan.questions.iter().map(|text| text.replace('\n', "\n  ")),
        ),
    ]
    .concat()
}

/// What was guessed, or nothing.
pub(super) fn doubts(remarks: &Remarks) -> String {
    let more = (remarks.more_doubts > 0).then(|| format!("and {} more", remarks.more_doubts));
    section("To be checked", remarks.doubts.iter().cloned().chain(more))
}

/// The last words of an import.
pub(super) fn summary(plan: &ImportPlan) -> String {
    let imported = || plan.rooms.iter().filter(|room| room.is_imported());
    let messages: u64 = imported().map(|room| room.surveyed.whole.messages).sum();
    let added: u64 = imported().map(|room| room.new.messages).sum();
    let advice = match plan.people.0.values().any(|planned| planned.person.subject.is_some()) {
        true => "",
        false => "`madang user reset-link NAME` lets somebody who has no password yet choose one\n",
    };
    format!(
        "{} with {}, of which {} new, and {}\n{advice}",
        counted(imported().count(), "room", "rooms"),
        counted(messages, "message", "messages"),
        counted(added, "is", "are"),
        counted(plan.needed().len(), "person", "people")
    )
}

fn section(title: &str, lines: impl IntoIterator<Item = String>) -> String {
    let lines: String = lines.into_iter().flat_map(|line| ["  ".to_owned(), line, "\n".to_owned()]).collect();
    if lines.is_empty() { lines } else { format!("{title}:\n{lines}") }
}

fn room_line(planned: &RoomPlan, plan: &ImportPlan, zone: &TimeZone) -> String {
    let (room, people) = (&planned.surveyed.room, &plan.people);
    let accounts =
        |keys: &[String]| some_of(keys.iter().filter_map(|key| Some(people.account(key)?.to_string())));
    let span = planned
        .surveyed
        .span_ms
        .map(|(first, last)| format!(", {} to {}", date(first, zone), date(last, zone)));
    let members = match planned.fate {
        RoomFate::Present { .. } if room.members.is_empty() => "no members in the export".to_owned(),
        _ => counted(room.members.len(), "member", "members"),
    };
    let messages = counted(planned.surveyed.whole.messages, "message", "messages");
    let mut parts = vec![format!("{}: {members}, {messages}{}", room.title, span.unwrap_or_default())];
    let kind = match room.kind {
        RoomKind::Direct => "direct room",
        RoomKind::Group => "group",
        RoomKind::Open => "open room",
    };
    let archived =
        if room.life == RoomLife::Archived && room.kind != RoomKind::Direct { "archived " } else { "" };
    match &planned.fate {
        RoomFate::Present { members: Some(changes), .. } => {
            parts.push(format!("{} new for the room {}, which is here", planned.new.messages, room.id));
            parts.extend(
                (!changes.entering.is_empty()).then(|| format!("coming: {}", accounts(&changes.entering))),
            );
            for (what, users) in
                [("leaving", &changes.leaving), ("not coming back, since they left here", &changes.kept_out)]
            {
                parts.extend(
                    (!users.is_empty())
                        .then(|| format!("{what}: {}", some_of(users.iter().map(UserId::as_str)))),
                );
            }
        }
        _ => {
            parts.push(format!("{archived}{kind} {}", direct_id(room, people).unwrap_or(room.id)));
            match (room.kind, room.members.split_at_checked(1)) {
                _ if room.keyed.is_some() => {
                    parts.push(format!("of the product, with {}", accounts(&room.members)))
                }
                (RoomKind::Direct, _) => parts.push(format!("of {}", accounts(&room.members))),
                (RoomKind::Group, Some((owner, others @ [_, ..]))) => {
                    parts.push(format!("owner {}, with {}", accounts(owner), accounts(others)));
                }
                (_, Some((owner, _))) => parts.push(format!("owner {}", accounts(owner))),
                (_, None) => parts.push("no owner until somebody joins".to_owned()),
            }
        }
    }
    parts.extend((!room.admins.is_empty()).then(|| format!("admins: {}", accounts(&room.admins))));
    let pins = planned.new.pins.saturating_sub(planned.surplus_pins);
    parts.extend((pins > 0).then(|| counted(pins, "pin", "pins")));
    parts.join("; ")
}

fn person_line(planned: &PlannedPerson) -> String {
    let PlannedPerson { person, account, source } = planned;
    let how = match (source, suspended_for(person)) {
        (AccountSource::New, Some(why)) => {
            format!("new, suspended as {why} until `madang user restore {account}`")
        }
        (AccountSource::New, None) => "new".to_owned(),
        (AccountSource::Earlier, Some(why)) => {
            format!("from before; {why}, but not suspended here if it is in use")
        }
        (AccountSource::Earlier, None) => "from before".to_owned(),
        (AccountSource::Deleted, _) => "deleted here".to_owned(),
        (AccountSource::Chosen, Some(why)) => format!("as you say; {why}, but not suspended here"),
        (AccountSource::Chosen, None) => "as you say".to_owned(),
        (AccountSource::Undecided, _) => "exists, and may be somebody else's".to_owned(),
    };
    format!("{}: {account} ({how})", person.display_name)
}

fn left_out(plan: &ImportPlan) -> Vec<String> {
    let remarks = &plan.remarks;
    let mut lines: Vec<String> =
        remarks.left_out.iter().map(|(why, count)| format!("{}: {count}", why.words())).collect();
    for room in &plan.rooms {
        let why = match &room.fate {
            RoomFate::Deleted => "somebody has deleted it here; `--new-room` recreates it",
            RoomFate::LeftOut(why) => why,
            RoomFate::New | RoomFate::Present { .. } => continue,
        };
        lines.push(format!(
            "{} of the room {}: {why}",
            counted(room.surveyed.whole.messages, "message", "messages"),
            room.surveyed.room.title
        ));
    }
    let folders = remarks.folders.iter();
    lines.extend(folders.map(|folder| {
        format!(
            "{} of the folder {}: {}",
            counted(folder.entries, "entry", "entries"),
            folder.name,
            folder.why
        )
    }));
    if remarks.lost_reactions > 0 {
        let why = "the export does not say who added them, or their message has too many reactions";
        lines.push(format!("{}: {why}", counted(remarks.lost_reactions, "reaction", "reactions")));
    }
    for (files, what) in [
        (remarks.linked_files, "files that stay at Slack, so download them before you close the workspace"),
        (remarks.lost_files, "files that Slack has deleted or hides, for which the export has no address"),
        (remarks.missing_files, "files that are not in the export, of which messages get only the name"),
    ] {
        lines.extend((files > 0).then(|| format!("{what}: {files}")));
    }
    lines.extend(remarks.details.iter().map(|(what, count)| format!("{what}: {count}")));
    let fields = Vec::from_iter(remarks.fields.iter().map(|(name, count)| format!("{name} ({count})")));
    lines.extend((!fields.is_empty()).then(|| format!("fields that are not read: {}", fields.join(", "))));
    let needed = plan.needed();
    let idle: Vec<_> = plan.people.0.iter().filter(|(key, _)| !needed.contains(key)).collect();
    if !idle.is_empty() {
        let names: Vec<&str> = idle.iter().map(|(_, planned)| planned.person.display_name.as_str()).collect();
        lines.push(format!("people who are in no room and wrote nothing there: {}", names.join(", ")));
    }
    if !remarks.other_files.is_empty() {
        lines.push(format!(
            "files without messages ({}): {}",
            remarks.other_files.len(),
            some_of(&remarks.other_files)
        ));
    }
    lines
}

pub(super) fn date(at_ms: u64, zone: &TimeZone) -> String {
    let at = i64::try_from(at_ms).ok().and_then(|at_ms| Timestamp::from_millisecond(at_ms).ok());
    zone.to_datetime(at.unwrap_or(Timestamp::MAX)).date().to_string()
}
