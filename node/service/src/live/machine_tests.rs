use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::{BoxFuture, ready};
use madang_model::id::{RoomId, UserId};
use madang_model::row::LiveState;
use madang_rules::command::Refusal;
use proptest::prelude::*;

use super::machine::{BYTES_MAX, LiveDue, LiveMachine, LoggedOpening, MESSAGES_MAX};
use super::wire::{LiveAsk, LiveFailure, LiveOutcome, LiveRequest, SentPart};
use super::{LiveChecks, LiveFilter};
use crate::error::ServiceError;

const ROOM: RoomId = RoomId([1; 16]);
const RULES: LiveChecks = LiveChecks::Rules { spaces: 1 };

/// Forbids the words "ass" and "a b", "카지노" anywhere, and links but to ok.org. Counts the bytes that it is given.
struct FakeLiveFilter(LiveChecks, AtomicUsize);

impl LiveFilter for FakeLiveFilter {
    fn checks(&self) -> LiveChecks {
        self.0
    }

    fn check(&self, text: &str) -> Result<(), &'static str> {
        self.1.fetch_add(text.len(), Ordering::Relaxed);
        let spaced = format!(" {} ", text.replace('.', " "));
        let has_link = text.split(' ').any(|word| word.contains("://") && word != "https://ok.org");
        if has_link || [" ass ", " a b ", "카지노"].iter().any(|word| spaced.contains(word)) {
            Err("no")
        } else {
            Ok(())
        }
    }

    fn ask_hook(&self, _: UserId, _: RoomId, _: String) -> BoxFuture<'static, Result<(), ServiceError>> {
        ready(Ok(())).boxed()
    }
}

/// A machine with an idle time of 30 s, and a listener of one message.
struct LiveScript {
    machine: LiveMachine,
    filter: Arc<FakeLiveFilter>,
    sender: UserId,
    opening: &'static str,
    age: Duration,
    now: Duration,
    seq: u64,
    heard: String,
}

fn part(offset: usize, text: &str) -> SentPart {
    SentPart {
        writer: UserId::parse("ci").unwrap(),
        offset: offset as u64,
        text: text.into(),
        bytes_max: 100_000,
    }
}

fn wrong_offset<T>(length: u64) -> Result<T, LiveFailure> {
    Err(Refusal::WrongOffset { length }.into())
}

fn refused<T>() -> Result<T, LiveFailure> {
    Err(LiveFailure::Content("no".into()))
}

impl LiveScript {
    fn new(checks: LiveChecks, opening: &'static str) -> Self {
        let filter = Arc::new(FakeLiveFilter(checks, AtomicUsize::new(0)));
        let machine = LiveMachine::new(Duration::from_secs(30), filter.clone());
        Self {
            machine,
            filter,
            sender: UserId::parse("ci").unwrap(),
            opening,
            age: Duration::ZERO,
            now: Duration::ZERO,
            seq: 2,
            heard: opening.into(),
        }
    }

    fn ask(&mut self, ask: LiveAsk) -> LiveOutcome {
        let opening = LoggedOpening { sender: &self.sender, text: self.opening, age: self.age, last_seq: 7 };
        let (answer, part) =
            self.machine.on(&LiveRequest { room: ROOM, seq: self.seq, ask }, opening, self.now)?;
        if let Some(part) = part {
            assert_eq!((part.offset, part.after_seq), (self.heard.len() as u64, 7));
            self.heard.push_str(&part.text);
        }
        Ok(answer)
    }

    fn append(&mut self, offset: usize, text: &str) -> Result<u64, LiveFailure> {
        Ok(self.ask(LiveAsk::Append(part(offset, text)))?.length)
    }

    fn due_at(&mut self, now_s: u64) -> LiveDue {
        self.now = Duration::from_secs(now_s);
        self.machine.due(ROOM, self.seq, self.now)
    }
}

#[test]
fn repeats_and_overlaps_are_harmless_and_all_else_names_the_length() {
    let mut script = LiveScript::new(LiveChecks::None, "마");
    assert_eq!(script.append(3, "당 "), Ok(7));
    assert_eq!(script.append(3, "당"), Ok(7));
    assert_eq!(script.append(0, "마당 yard"), Ok(11));
    for (offset, text) in [(12, "gap"), (1, "inside"), (7, "lawn"), (7, "yarn and more"), (usize::MAX, "")] {
        assert_eq!(script.append(offset, text), wrong_offset(11), "{text}");
    }
    let long = SentPart { bytes_max: 12, ..part(11, "ab") };
    assert_eq!(script.ask(LiveAsk::Append(long)), Err(LiveFailure::TooLarge(12)));
    assert_eq!(script.ask(LiveAsk::Whole(part(7, "ya"))), wrong_offset(11));
    assert_eq!(script.ask(LiveAsk::Whole(part(7, "yards"))).unwrap().text, "마당 yards");
    assert_eq!(script.ask(LiveAsk::Shown).unwrap().text, "마당 yard");
    assert_eq!(script.heard, "마당 yard");
}

#[test]
fn a_forbidden_word_waits_while_it_can_become_another_and_is_refused_once_it_cannot() {
    let mut script = LiveScript::new(RULES, "an as");
    assert_eq!((script.append(5, "s"), script.heard.as_str()), (Ok(6), "an as"));
    assert_eq!(script.append(6, "et https://o"), Ok(18));
    assert_eq!(script.heard, "an asset ");
    assert_eq!(script.append(18, "k.org a "), Ok(26));
    assert_eq!(script.append(26, "b"), Ok(27));
    assert_eq!(script.append(27, "."), refused());
    assert_eq!(script.append(27, "ird"), wrong_offset(26));
    assert_eq!(script.append(26, "https://evil.org "), refused());
    assert_eq!(script.append(26, "카지"), Ok(32));
    assert_eq!(script.append(32, "노"), refused());
    assert_eq!(script.heard, "an asset https://ok.org a 카지");
}

#[test]
fn with_a_hook_nothing_is_shown_before_the_end() {
    let mut script = LiveScript::new(LiveChecks::AtEnd, "a");
    assert_eq!(script.append(1, " secret"), Ok(8));
    assert_eq!(script.ask(LiveAsk::Whole(part(8, ""))).unwrap().text, "a secret");
    assert_eq!(script.due_at(30), LiveDue::Close(LiveState::Abandoned, "a".into()));
    assert_eq!(script.heard, "a");
}

#[test]
fn the_filter_reads_each_byte_a_bounded_number_of_times_with_or_without_spaces() {
    for piece in ["so ", "마"] {
        let mut script = LiveScript::new(RULES, "");
        for count in 0..30_000 {
            script.append(count * 3, piece).unwrap();
        }
        assert!(script.heard.len() > 80_000, "{piece}");
        assert!(script.filter.1.load(Ordering::Relaxed) < 40 * 90_000, "{piece}");
    }
}

#[test]
fn a_message_is_closed_when_idle_or_old_or_not_finished_after_a_stop() {
    let mut script = LiveScript::new(LiveChecks::None, "a");
    assert_eq!(script.due_at(0), LiveDue::Hold);
    script.append(1, "b").unwrap();
    assert_eq!(script.due_at(29), LiveDue::Nothing);
    script.append(2, "").unwrap();
    assert_eq!(script.due_at(58), LiveDue::Nothing);
    script.ask(LiveAsk::Shown).unwrap();
    assert_eq!(script.due_at(59), LiveDue::Close(LiveState::Abandoned, "ab".into()));
    assert_eq!(script.append(2, "c"), Err(LiveFailure::closing()), "its end is not logged yet");
    assert_eq!(script.ask(LiveAsk::Whole(part(2, ""))), Err(LiveFailure::closing()));

    (script.seq, script.age) = (3, Duration::from_secs(3_590));
    script.append(1, "").unwrap();
    assert_eq!(script.due_at(68), LiveDue::Nothing);
    assert_eq!(script.due_at(69), LiveDue::Close(LiveState::Abandoned, "a".into()));

    (script.seq, script.age) = (4, Duration::ZERO);
    script.ask(LiveAsk::Stop).unwrap();
    assert_eq!(script.due_at(73), LiveDue::Nothing);
    script.ask(LiveAsk::Stop).unwrap();
    assert!(script.ask(LiveAsk::Append(part(1, ""))).unwrap().stop_asked);
    assert_eq!(script.due_at(74), LiveDue::Close(LiveState::Stopped, "a".into()));
}

#[test]
fn a_full_node_refuses_until_it_has_forgotten_what_nobody_asks_about() {
    let mut script = LiveScript::new(LiveChecks::None, "");
    for seq in 1..=MESSAGES_MAX as u64 {
        (script.seq, script.sender) = (seq, UserId::parse(&format!("bot{seq}")).unwrap());
        script.append(0, "").unwrap();
    }
    assert_eq!(script.due_at(9), LiveDue::Nothing);
    script.seq = 0;
    assert_eq!(script.append(0, ""), Err(LiveFailure::Full));
    assert_eq!(script.ask(LiveAsk::Whole(part(0, "done"))).unwrap().text, "done");
    script.machine.forget(Duration::from_secs(10));
    assert!(script.machine.holds(ROOM, MESSAGES_MAX as u64) && !script.machine.holds(ROOM, 1));
    let all = SentPart { bytes_max: usize::MAX, ..part(0, &"a".repeat(BYTES_MAX)) };
    script.ask(LiveAsk::Append(all)).unwrap();
    assert_eq!(script.append(BYTES_MAX, "a"), Err(LiveFailure::Full));
    script.machine.forget(Duration::from_secs(19));
    assert_eq!(script.append(0, ""), Ok(0));
}

#[test]
fn a_sender_cannot_take_the_share_of_others_and_can_always_finish() {
    for text in [String::new(), "a".repeat(16_000)] {
        let mut script = LiveScript::new(LiveChecks::None, "");
        while script.append(0, &text).is_ok() {
            script.seq += 1;
            script.heard.clear();
        }
        let held = script.machine.metrics();
        assert!(held.held < MESSAGES_MAX as u64 / 2 && held.held_bytes < BYTES_MAX as u64 / 2, "{held:?}");
        assert_eq!(script.ask(LiveAsk::Whole(part(0, "done"))).unwrap().text, "done");
        script.sender = UserId::parse("assistant").unwrap();
        assert_eq!(script.append(0, "mine"), Ok(4));
    }
}

proptest! {
    #[test]
    fn however_a_text_is_cut_what_is_shown_passes_and_a_good_text_is_shown_whole(
        parts in prop::collection::vec("[asb .]{1,3}", 0..30),
    ) {
        let (mut script, whole) = (LiveScript::new(RULES, ""), parts.concat());
        let mut offset = 0;
        for text in &parts {
            let appended = script.append(offset, text);
            prop_assert!(script.filter.check(&script.heard).is_ok());
            if appended.is_err() {
                break;
            }
            offset += text.len();
        }
        prop_assert_eq!(script.filter.check(&whole).is_ok(), script.heard == whole);
    }
}
