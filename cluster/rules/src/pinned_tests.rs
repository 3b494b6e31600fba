//! What the shards' state machines take from the build. Logged commands depend on it, so none of it ever changes: a
//! replica that replays an old log would write other rows than the others. Another limit or default needs a new command
//! or a new last field that carries it.

use std::fs;
use std::path::{Path, PathBuf};

use madang_model::row::table::{self, DeletedWith};
use madang_model::row::{Features, Right, Rights, Role, RoomKind, RoomRow, StaffRole};

/// Every constant and every default variant, as it stands in the source. New ones are added; none is changed. Only a
/// list of tables or features may grow, by one that no logged command names.
const PINNED: &str = include_str!("pinned.txt");

/// The code of the shards' state machines and of their rows, without tests and comments.
fn sources() -> Vec<(PathBuf, String)> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let (mut paths, mut found) = (vec![root.join("src"), root.join("../../storage/model/src")], Vec::new());
    while let Some(path) = paths.pop() {
        let name = path.file_stem().unwrap().to_str().unwrap();
        // The decoder decides nothing, and its own tests hold it to the results of `rmp_serde`.
        if name.contains("test")
            || name == "msgpack"
            || ["meta", "strategies", "fault_switch", "pinned", "error", "reserved_names"].contains(&name)
        {
            continue;
        }
        if path.is_dir() {
            paths.extend(fs::read_dir(path).unwrap().map(|entry| entry.unwrap().path()));
            continue;
        }
        let text = fs::read_to_string(&path).unwrap();
        let lines = text.lines().take_while(|line| *line != "mod tests {");
        let code = lines.flat_map(|line| line.split("//").next().unwrap().split_whitespace());
        found.push((path, code.collect::<Vec<_>>().join(" ")));
    }
    found
}

/// What the list of tables declares: numbers, the keys of single rows, and the tables of each sweep.
fn declared_tables() -> Vec<String> {
    let mut found: Vec<String> =
        table::ALL.iter().map(|table| format!("{} = {}", table.name, table.id)).collect();
    let single = table::ALL.iter().filter(|table| !table.only_key.is_empty());
    found.extend(single.map(|table| format!("{}_KEY = b{:?}", table.name, table.only_key)));
    for (name, deletion) in [
        ("ROOM", DeletedWith::Room),
        ("ACCOUNT", DeletedWith::Account),
        ("INVITATION", DeletedWith::Invitation),
        ("ROOM_LINK", DeletedWith::RoomLink),
        ("POLL", DeletedWith::Poll),
    ] {
        let swept = table::ALL.iter().filter(|table| table.deleted_with.contains(&deletion));
        found.push(format!(
            "{name}_TABLES = [{}]",
            swept.map(|table| table.name).collect::<Vec<_>>().join(", ")
        ));
    }
    found
}

#[test]
fn no_limit_and_no_default_changes() {
    let mut found = declared_tables();
    // The reconciliation after a recovery is in no log, so no replica repeats it.
    let logged = sources().into_iter().filter(|(path, _)| !path.parent().unwrap().ends_with("reconcile"));
    for (_, code) in logged {
        for rest in code.split("const ").skip(1) {
            let Some((name, rest)) = rest.split_once(": ") else { continue };
            let is_constant = name.len() > 1 && name.bytes().all(|b| !b.is_ascii_lowercase() && b != b' ');
            if is_constant {
                found.push(format!(
                    "{name} = {}",
                    rest.split_once(" = ").unwrap().1.split(';').next().unwrap()
                ));
            }
        }
        for rest in code.split("enum ").skip(1) {
            if let Some((_, variant)) = rest.split_once("#[default] ") {
                let (name, variant) = (rest.split(' ').next().unwrap(), variant.split(',').next().unwrap());
                found.push(format!("default {name} = {}", variant.rsplit(' ').next().unwrap()));
            }
        }
    }
    let changed: Vec<&str> = PINNED.lines().filter(|line| !found.iter().any(|found| found == line)).collect();
    assert!(changed.is_empty(), "logged commands depend on these: {changed:#?}");
    found.retain(|found| !PINNED.lines().any(|line| line == found));
    assert!(found.is_empty(), "add these to pinned.txt: {found:#?}");
}

#[test]
fn what_a_new_room_allows_never_changes() {
    use Role::{Admin, Member, Moderator, Owner};
    let rights =
        [Right::Send, Right::Invite, Right::Pin, Right::Describe, Right::MentionRoom, Right::DeleteOthers];
    for (kind, places, least) in [
        (RoomKind::Direct, 2, [Member, Owner, Member, Owner, Member, Owner]),
        (RoomKind::Group, 100, [Member, Member, Member, Admin, Member, Moderator]),
        (RoomKind::Open, 100_000, [Member, Admin, Moderator, Admin, Moderator, Moderator]),
    ] {
        let room = RoomRow::new(kind, String::new(), String::new(), 0);
        assert_eq!(
            (room.places_max, rights.map(|right| room.rights.least(right))),
            (places, least),
            "{kind:?}"
        );
        assert_eq!((room.slow_mode_s, room.features), (0, Features::default()));
    }
    assert_eq!(rmp_serde::to_vec(&Features::default()).unwrap(), [0], "nothing is off");
    assert_eq!(Rights::default(), Rights::of(RoomKind::Group));
}

#[test]
fn the_orders_that_decide_never_change() {
    use madang_model::row::NotificationReason::{
        ContactRequest, Direct, Everybody, Invitation, Mention, Message, Reaction, Reply, Report, Thread,
    };
    assert!([Role::Member, Role::Moderator, Role::Admin, Role::Owner].is_sorted());
    assert!([StaffRole::Moderator, StaffRole::Admin].is_sorted());
    assert!(
        [Message, Reaction, Thread, Everybody, Reply, Mention, Direct, Invitation, ContactRequest, Report]
            .is_sorted()
    );
}

/// Texts are folded and normalised before they are logged, and the command carries the result.
#[test]
fn nothing_depends_on_the_tables_or_orders_of_a_compiler_or_a_crate() {
    let words = [
        "to_lowercase",
        "to_uppercase",
        "is_lowercase",
        "is_uppercase",
        "is_alpha",
        "is_numeric",
        "is_control",
        "_whitespace",
        "madang_text",
        "HashMap",
        "HashSet",
        "Hasher",
        "sort_unstable_by",
        "f32",
        "f64",
    ];
    let sources = sources();
    assert!(sources.len() > 50);
    for (path, code) in sources {
        let used: Vec<_> = words.iter().filter(|word| code.contains(**word)).collect();
        assert!(used.is_empty(), "{} uses {used:?}", path.display());
    }
}
