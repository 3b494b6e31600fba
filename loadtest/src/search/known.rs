//! Checks that phrases are found by somebody in their room, with the whole message, and by nobody outside.

use std::sync::Arc;

use anyhow::Context;

use super::run::SearchedRooms;
use super::texts::phrases;
use crate::client::{ClientConnection, ClientEventKind, FindMessages};

/// Messages that are looked for.
const CHECKED_MAX: usize = 200;

/// Answers what is wrong, in words.
pub(super) async fn check_known(
    rooms: &SearchedRooms,
    people: &[Arc<ClientConnection>],
) -> anyhow::Result<Vec<String>> {
    let texts = &rooms.texts;
    let step = texts.known().count().div_ceil(CHECKED_MAX).max(1);
    let mut wrong = Vec::new();
    for number in texts.known().step_by(step) {
        let saying = texts.saying(number);
        let room = rooms.id(saying.room)?;
        let [english, korean] = phrases(number);
        for asked in [format!("\"{english}\""), korean] {
            let wanted = FindMessages { text: &asked, room: None, limit: 20, next: None };
            let search = async |user: usize| {
                let person = people.get(user).context("nobody has this number")?;
                anyhow::Ok(person.search(wanted, rooms.limit).await?.found)
            };
            let found = search(saying.user).await?;
            let is_it = match found.as_slice() {
                [one] => {
                    let text = match &one.event.kind {
                        ClientEventKind::Message { text, .. } => text.as_str(),
                        _ => "",
                    };
                    one.event.room == room && text == saying.text
                }
                _ => false,
            };
            if !is_it {
                wrong.push(format!("{asked} is in one message, and {} others were found", found.len()));
            }
            if !search(texts.outsider(saying.room)).await?.is_empty() {
                wrong.push(format!("{asked} is found by somebody who is not in its room"));
            }
        }
    }
    Ok(wrong)
}
