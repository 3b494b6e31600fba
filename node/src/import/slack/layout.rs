//! Which files of an export are lists, and which are the days of a channel.

use std::collections::BTreeMap;

use madang_text::unicode;

/// The lists of people.
pub(super) const USER_LISTS: [&str; 2] = ["users.json", "org_users.json"];
/// The lists of rooms. Only the first has public ones.
pub(super) const ROOM_LISTS: [&str; 4] = ["channels.json", "groups.json", "mpims.json", "dms.json"];

/// The one file in a channel's folder that is no list of messages.
const CANVAS: &str = "canvas_in_the_conversation.json";

/// The export's own folder, or that of one workspace of an Enterprise Grid. Files are named by their numbers.
#[derive(Debug, Default)]
pub(super) struct WorkspaceFiles {
    /// The lists, by name. Those of later parts of the export come first.
    lists: BTreeMap<String, Vec<usize>>,
    /// The days of each folder, by [`folder_key`]: their names, and their numbers.
    pub(super) folders: BTreeMap<String, Vec<(String, usize)>>,
}

/// The files of an export.
#[derive(Debug, Default)]
pub(super) struct SlackLayout {
    /// By the name below `teams/`; the export's own folder has the empty one.
    pub(super) workspaces: BTreeMap<String, WorkspaceFiles>,
    /// Days that stand where no list can name them, by their folder.
    pub(super) strays: BTreeMap<String, Vec<usize>>,
    /// Files that are neither lists nor days.
    pub(super) others: Vec<usize>,
}

/// The folder around the lists, with its `/`, if there are any. Whoever packs an export again puts one around all.
pub(super) fn around(paths: &[String]) -> Option<&str> {
    let folders = paths.iter().filter_map(|path| {
        let name = path.rsplit('/').next()?;
        path.strip_suffix(name).filter(|_| is_list(name))
    });
    let folder = folders.min_by_key(|folder| folder.matches('/').count())?;
    // A Grid may have no list outside of its workspaces.
    let above = folder.trim_end_matches('/').rsplit_once('/').map(|(above, _)| above);
    let grid = above
        .and_then(|above| above.strip_suffix("teams"))
        .filter(|grid| grid.is_empty() || grid.ends_with('/'));
    Some(grid.unwrap_or(folder))
}

/// The form in which names of folders are compared. macOS decomposes letters, and its disks know no case.
pub(super) fn folder_key(name: &str) -> String {
    unicode::lowercase(name)
}

/// Whether a folder with this key has the comments on a canvas: `FC:F0123456789:Title`. Windows unpacks `:` as `_`.
pub(super) fn is_of_canvas(folder: &str) -> bool {
    folder.starts_with("fc:") || folder.starts_with("fc_f0")
}

impl WorkspaceFiles {
    /// The lists with these names.
    pub(super) fn lists(&self, names: &[&'static str]) -> Vec<(&'static str, usize)> {
        let of = |name: &'static str| {
            self.lists.get(name).into_iter().flatten().map(move |number| (name, *number))
        };
        names.iter().copied().flat_map(of).collect()
    }
}

impl SlackLayout {
    pub(super) fn of(paths: &[String]) -> Self {
        let (mut layout, around) = (Self::default(), around(paths).unwrap_or_default());
        for (number, path) in paths.iter().enumerate() {
            let parts: Vec<&str> =
                path.strip_prefix(around).map(|path| path.split('/').collect()).unwrap_or_default();
            let (workspace, within) = match parts.as_slice() {
                ["teams", workspace, within @ ..] if !within.is_empty() => (*workspace, within),
                within => ("", within),
            };
            match (within, path.rsplit_once('/')) {
                ([list], _) if is_list(list) => {
                    layout
                        .workspace(workspace)
                        .lists
                        .entry((*list).to_owned())
                        .or_default()
                        .insert(0, number);
                }
                ([folder, day], _) if day.ends_with(".json") && *day != CANVAS => {
                    let days = layout.workspace(workspace).folders.entry(folder_key(folder)).or_default();
                    days.push(((*day).to_owned(), number));
                }
                (_, Some((folder, day))) if is_day(day) => {
                    layout.strays.entry(folder.to_owned()).or_default().push(number);
                }
                _ => layout.others.push(number),
            }
        }
        layout
    }

    fn workspace(&mut self, name: &str) -> &mut WorkspaceFiles {
        self.workspaces.entry(name.to_owned()).or_default()
    }
}

fn is_list(name: &str) -> bool {
    USER_LISTS.contains(&name) || ROOM_LISTS.contains(&name)
}

/// Such as `2025-03-04.json`.
fn is_day(name: &str) -> bool {
    name.ends_with(".json") && name.starts_with(|c: char| c.is_ascii_digit())
}
