//! Estimates the size of items in a page's JSON. JSON writes one control character as six. If only the stored
//! bytes were counted, one user's texts could make other users' pages longer than their connections accept.

use madang_actors::session::views::RoomView;
use madang_model::row::{BotCommand, Button, EventBody, ReportQuote, ReportRow};
use madang_rules::event::RoomEvent;

/// The approximate size of a room in a page, in bytes.
pub(super) fn room(view: &RoomView) -> usize {
    const BASE: usize = 256;
    const THREAD: usize = 64;
    let last = view.last.iter().chain(&view.last_in_room).map(|last| event(last)).sum::<usize>();
    let texts = [&view.head.title, &view.head.topic, &view.head.picture];
    let threads = view.my.as_ref().map_or(0, |my| my.counts.threads.len() * THREAD);
    let texts = texts.into_iter().chain(&view.default_title).chain(&view.key).map(|part| text(part));
    let custom = view.custom.iter().chain(view.peer.iter().flat_map(|peer| &peer.custom)).map(String::len);
    BASE + texts.chain(custom).sum::<usize>() + last + threads
}

/// The size of an event, a quote or a report besides its texts.
const BASE: usize = 128;

/// A text as a JSON string.
pub(super) fn text(text: &str) -> usize {
    let written = |byte| match byte {
        b'"' | b'\\' | b'\n' | b'\r' | b'\t' | 0x08 | 0x0c => 2,
        0..0x20 => 6,
        _ => 1,
    };
    text.bytes().map(written).sum()
}

/// An event. Only a message's text and buttons may be long and contain any character; all other fields are validated
/// or short.
pub(super) fn event(event: &RoomEvent) -> usize {
    let (said, buttons): (&str, Option<&Vec<Button>>) = match &event.row.body {
        EventBody::Message { text, extra, .. } => (text.as_str(), extra.as_ref().map(|extra| &extra.buttons)),
        EventBody::Edited { now: Some(now), .. } => (now.text.as_str(), now.buttons()),
        _ => ("", None),
    };
    let of_buttons =
        buttons.into_iter().flatten().flat_map(|button| [button.id.as_str(), button.label.as_str()]);
    let escapes: usize = of_buttons.chain([said]).map(|part| text(part) - part.len()).sum();
    BASE + event.approx_bytes() + escapes
}

/// A command of a bot.
pub(super) fn command(command: &BotCommand) -> usize {
    BASE + text(&command.name) + text(&command.description) + command.usage.as_deref().map_or(0, text)
}

/// A report with the messages that it quotes.
pub(super) fn report(row: &ReportRow) -> usize {
    let quoted = |quoted: &ReportQuote| BASE + text(&quoted.text);
    let steps = row.steps.iter().map(|step| BASE + text(&step.note));
    BASE + text(&row.note) + row.context.iter().map(quoted).sum::<usize>() + steps.sum::<usize>()
}

/// How many items from the start fit into `bytes_max`. The first one always fits.
pub(super) fn fitting(weights: impl Iterator<Item = usize>, bytes_max: usize) -> usize {
    let mut bytes = 0;
    let fits = |(index, weight): &(usize, usize)| {
        bytes += weight;
        *index == 0 || bytes <= bytes_max
    };
    weights.enumerate().take_while(fits).count()
}

#[cfg(test)]
mod tests {
    use madang_model::id::{Cid, RoomId, UserId};
    use madang_model::row::{EventRow, Extra};

    use super::*;

    #[test]
    fn buttons_weigh_what_json_makes_of_them() {
        let weight = |id: &str, label: &str| {
            let buttons =
                vec![Button { id: id.to_owned(), label: label.to_owned(), style: None, once: false }];
            let extra = Some(Box::new(Extra { buttons, ..Extra::default() }));
            let body = EventBody::Message { cid: Cid::parse("c").unwrap(), text: "Ship?".to_owned(), extra };
            let user = UserId::parse("minji").unwrap();
            let row = EventRow { at_ms: 0, user, pos: 1, messages: 1, body, messages_in_threads: 0 };
            event(&RoomEvent::new(RoomId([1; 16]), 1, row))
        };
        assert_eq!(weight("\u{1}\u{2}", "\"") - weight("ab", "c"), 11);
    }

    #[test]
    fn a_text_weighs_what_json_makes_of_it() {
        for (given, written) in [("안녕", 6), ("a\nb", 4), ("\"\\", 4), ("\u{1}\u{1f}", 12), ("\u{7f} ", 2)]
        {
            assert_eq!(text(given), written, "{given:?}");
        }
    }

    #[test]
    fn a_page_holds_what_fits_and_at_least_one() {
        for (weights, expected) in [(vec![], 0), (vec![5, 5, 1], 2), (vec![11, 1], 1), (vec![10], 1)] {
            assert_eq!(fitting(weights.iter().copied(), 10), expected, "{weights:?}");
        }
    }
}
