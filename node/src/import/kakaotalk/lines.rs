//! Reads the text files of phones and Windows.
//!
//! Nothing marks where a message ends. So first all lines are found with which something may begin: the heads. `typed`
//! drops those that people have typed or pasted. What stands between a message's head and the next is its text.

use jiff::civil::{Date, DateTime, Time};

use super::chat::{ChatEntry, LineOfFile, SavedChat, excerpt};
use super::heading::{ChatHeading, is_date_saved, without_part};
use super::notice::{ChatNotice, NoticeKind};
use super::stamp::{date, date_and_time, day, time};
use super::{earlier, typed};
use crate::import::ImportError;
use crate::import::remarks::{LeftOut, Remarks};

/// Saved chats in one file. Each is compared with those before it.
const JOINED_FILES_MAX: usize = 1_000;

/// How the lines begin with which messages begin. The first message decides, so that a chat which somebody has pasted
/// from another device stays text.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum LineForm {
    /// `[name] [time] text` below a line with the day.
    Brackets,
    /// `date time, name : text`.
    Dated,
    /// `time, name : text` below a line with the day.
    Timed,
}

/// A line with which something may begin.
#[derive(Clone, Copy)]
pub(super) struct LineHead<'a> {
    pub(super) kind: HeadKind<'a>,
    pub(super) date: Option<Date>,
    pub(super) time: Option<Time>,
    /// As [`ChatEntry::is_sure`].
    pub(super) is_sure: bool,
    /// From 1.
    pub(super) line: usize,
    /// Where it begins and ends in the text.
    pub(super) start: usize,
    pub(super) end: usize,
}

/// What a head begins.
#[derive(Clone, Copy)]
pub(super) enum HeadKind<'a> {
    /// The name, which may be empty, and the rest of the line.
    Message(&'a str, &'a str),
    /// A line of a known form, or one with a time but no name.
    Notice(&'a str),
    /// A day, behind so many hyphens.
    Day(usize),
}

/// The text of one saved chat.
#[derive(Clone, Copy)]
pub(super) struct ChatLines<'a> {
    pub(super) text: &'a str,
    /// What ends a line that KakaoTalk has written.
    pub(super) line_end: &'static str,
    /// Where it begins.
    pub(super) place: LineOfFile<'a>,
}

/// Reads a file.
///
/// # Errors
/// A message is longer than people write.
pub(super) fn read<'a>(
    file: &'a str,
    text: &'a str,
    remarks: &mut Remarks,
) -> Result<Vec<SavedChat<'a>>, ImportError> {
    let mut lines = ChatLines { text, line_end: line_end(text), place: LineOfFile { file, line: 1 } };
    let mut chats = Vec::new();
    while chats.len() < JOINED_FILES_MAX
        && let Some((first, rest)) = lines.next_heading().and_then(|at| lines.text.split_at_checked(at))
    {
        chats.push(ChatLines { text: first, ..lines }.read(remarks)?);
        (lines.text, lines.place.line) = (rest, lines.place.line + breaks(first, lines.line_end));
    }
    chats.push(lines.read(remarks)?);
    Ok(chats)
}

impl LineHead<'_> {
    /// `None` for a day, and for a notice of Windows.
    pub(super) fn at(&self) -> Option<DateTime> {
        Some(self.date?.to_datetime(self.time?))
    }

    pub(super) fn is_day(&self) -> bool {
        matches!(self.kind, HeadKind::Day(_))
    }
}

impl<'a> ChatLines<'a> {
    /// What stands between a head and the next one, or the end.
    pub(super) fn below(&self, head: &LineHead<'_>, next: Option<&LineHead<'_>>) -> &'a str {
        self.between(head.end, next)
    }

    /// Whether an empty line stands above a head, as above each day on a phone.
    pub(super) fn has_empty_line_above(&self, head: &LineHead<'_>) -> bool {
        let above = self.text.get(..head.start).unwrap_or_default();
        above.get(above.trim_end().len()..).is_some_and(|blank| blank.matches(self.line_end).count() > 1)
    }

    /// The lines of a message whose head ends with `words`.
    pub(super) fn message(
        &self,
        head: &LineHead<'_>,
        words: &str,
        next: Option<&LineHead<'_>>,
    ) -> impl Iterator<Item = &'a str> + use<'a> {
        let text = self.between(head.end - words.len(), next);
        text.split(self.line_end).map(|line| line.strip_suffix('\r').unwrap_or(line))
    }

    /// Without blanks at its end: files have empty lines between days.
    fn between(&self, start: usize, next: Option<&LineHead<'_>>) -> &'a str {
        self.text.get(start..next.map_or(self.text.len(), |next| next.start)).unwrap_or_default().trim_end()
    }

    /// Where the first two lines stand again, since somebody has joined files of this chat.
    fn next_heading(&self) -> Option<usize> {
        let first = |text: &'a str| {
            let mut lines = text.lines();
            let first = without_part(lines.next()?).0;
            (!first.is_empty() && is_date_saved(lines.next()?)).then_some(first)
        };
        let title = first(self.text)?;
        let mut starts = self.text.match_indices(self.line_end).map(|(at, end)| at + end.len());
        starts.find(|start| {
            let rest = self.text.get(*start..).unwrap_or_default().trim_start_matches('\u{feff}');
            rest.starts_with(title) && first(rest) == Some(title)
        })
    }

    fn read(self, remarks: &mut Remarks) -> Result<SavedChat<'a>, ImportError> {
        let (heads, form) = self.heads();
        let earlier_first = earlier::first_message(&self, &heads, form);
        let heads = typed::without_typed(&self, heads, form);
        let heading = self.heading(self.between(0, heads.first()), remarks);
        let mut entries: Vec<ChatEntry<'a>> = Vec::new();
        let mut now = DateTime::MIN;
        for (index, head) in heads.iter().enumerate() {
            let (place, next) = (LineOfFile { line: head.line, ..self.place }, heads.get(index + 1));
            let entry = match (head.kind, head.at()) {
                (HeadKind::Message(..), None) => {
                    remarks.leave_out(LeftOut::NoTime);
                    remarks
                        .doubt(format!("{place}: no line above names the day, so the message is left out"));
                    continue;
                }
                (HeadKind::Message(name, words), Some(at)) => {
                    let whole = self.between(head.end - words.len(), next);
                    place.check_length(name.len().max(whole.len() - whole.matches("\r\n").count()))?;
                    let text = self.message(head, words, next).collect::<Vec<_>>().join("\n");
                    name_typed_heads(place, &text, remarks);
                    ChatEntry::message(place, at, name, text)
                }
                (HeadKind::Notice(words), at) => {
                    if let Some((_, more)) =
                        words.split_once('\n').filter(|_| ChatNotice::read_all(words).is_none())
                    {
                        remarks.doubt(format!(
                            "{place}: `{}` is left out as a part of this notice",
                            excerpt(more)
                        ));
                    }
                    leave_out_lines(place, self.below(head, next), self.line_end, remarks);
                    ChatEntry::notice(place, at.unwrap_or(now), words)
                }
                (HeadKind::Day(_), _) => {
                    leave_out_lines(place, self.below(head, next), self.line_end, remarks);
                    now = head.date.map_or(now, |date| now.max(date.into()));
                    continue;
                }
            };
            now = entry.at;
            entries.push(ChatEntry { is_sure: head.is_sure, ..entry });
        }
        Ok(SavedChat { heading, entries, earlier_first })
    }

    /// Reads what stands above the first head.
    fn heading(&self, mut text: &str, remarks: &mut Remarks) -> ChatHeading {
        let mut lines = text.split_inclusive(['\n', '\r']).filter(|line| !line.trim().is_empty());
        let (first, second) = (lines.next().unwrap_or_default(), lines.next().unwrap_or_default());
        let heading = ChatHeading::read(self.place.file, first);
        let last = match is_date_saved(second) {
            true => second,
            false if is_date_saved(first) || heading.title.is_some() || heading.part.is_some() => first,
            false => "",
        };
        let mut place = self.place;
        if let Some((above, rest)) = text.split_once(last.trim_end()) {
            (place.line, text) = (place.line + breaks(above, self.line_end), rest);
        }
        leave_out_lines(place, text, self.line_end, remarks);
        heading
    }

    /// All lines that look like heads. Those without a date get none here.
    fn heads(&self) -> (Vec<LineHead<'a>>, Option<LineForm>) {
        let (mut heads, mut form, mut has_day) = (Vec::new(), None, false);
        let (mut start, mut line) = (0, self.place.line);
        for whole in self.text.split(self.line_end) {
            let text = whole.strip_suffix('\r').unwrap_or(whole);
            if let Some((kind, date, time)) = read_line(text, form) {
                let head = LineHead { kind, date, time, is_sure: true, line, start, end: start + text.len() };
                has_day |= head.is_day();
                if form.is_none() && matches!(kind, HeadKind::Message(..)) {
                    form = match date {
                        Some(_) => Some(LineForm::Dated),
                        None if text.starts_with('[') => has_day.then_some(LineForm::Brackets),
                        None => has_day.then_some(LineForm::Timed),
                    };
                }
                heads.push(head);
            }
            start += whole.len() + self.line_end.len();
            line += 1 + whole.matches('\n').count();
        }
        (heads, form)
    }
}

/// Names a text that is below a day or a notice, and so belongs to no message.
fn leave_out_lines(mut place: LineOfFile<'_>, text: &str, line_end: &str, remarks: &mut Remarks) {
    if let Some(blank) = text.strip_suffix(text.trim_start()).filter(|blank| blank.len() < text.len()) {
        place.line += breaks(blank, line_end);
        remarks.leave_out(LeftOut::NoAuthor);
        remarks.doubt(format!("{place}: `{}` belongs to no message, and is left out", excerpt(text)));
    }
}

/// Names the first line within a message that could have been a message, or said that somebody is gone.
fn name_typed_heads(mut place: LineOfFile<'_>, text: &str, remarks: &mut Remarks) {
    let is_like_a_head = |line: &str| {
        let is_gone = |notice: ChatNotice<'_>| {
            matches!(notice.kind, NoticeKind::Left | NoticeKind::Removed) && !notice.is_everyday()
        };
        is_like_a_message(line)
            || (line.starts_with('-') && day(line).is_some())
            || ChatNotice::read(line).is_some_and(is_gone)
    };
    if let Some((index, line)) = text.lines().enumerate().skip(1).find(|(_, line)| is_like_a_head(line)) {
        place.line += index;
        remarks.doubt(format!("{place}: `{}` stays text of the message above it", excerpt(line)));
    }
}

/// Whether a line begins like a message, though its time may be none that is read here.
pub(super) fn is_like_a_message(line: &str) -> bool {
    let time = line.strip_prefix('[').and_then(|line| line.split_once("] [")?.1.split_once(']'));
    let mut behind_time = line.split_whitespace().skip_while(|word| !word.contains(':')).skip(1);
    let is_dated = || date(line).is_some() || date_and_time(line).is_some();
    time.is_some_and(|(time, _)| time.contains(':') && time.contains(|c: char| c.is_ascii_digit()))
        || (is_dated() && behind_time.any(|word| word == ":"))
}

/// Whether a line could begin something in any of the forms.
pub(super) fn is_understood(line: &str) -> bool {
    read_line(line, None).is_some()
}

/// What ends the lines of a file. KakaoTalk writes CRLF, and leaves most line breaks within a message as bare LF.
fn line_end(text: &str) -> &'static str {
    let may_begin =
        |line: &&str| date_and_time(line).is_some() || in_brackets(line).is_some() || day(line).is_some();
    let broken_by_lf = text.split("\r\n").flat_map(|record| record.split('\n').skip(1));
    // Somebody may have pasted a chat into a message. An editor changes about all ends, or mixes them.
    match text.matches("\r\n").count() {
        _ if !text.contains('\n') => "\r",
        ends if ends > 0 && broken_by_lf.filter(may_begin).count() * 3 < ends => "\r\n",
        _ => "\n",
    }
}

/// How many lines end in a text, as an editor counts them.
fn breaks(text: &str, line_end: &str) -> usize {
    text.matches(if line_end == "\r" { '\r' } else { '\n' }).count()
}

/// What a line may begin, and the date and time that it names.
fn read_line(line: &str, form: Option<LineForm>) -> Option<(HeadKind<'_>, Option<Date>, Option<Time>)> {
    if let Some(date) = day(line) {
        let hyphens = line.trim_start().bytes().take_while(|byte| *byte == b'-').count();
        return Some((HeadKind::Day(hyphens), Some(date), None));
    }
    let may_be = |wanted| form.is_none_or(|form| form == wanted);
    if may_be(LineForm::Brackets)
        && let Some((name, time, words)) = in_brackets(line)
    {
        return Some((HeadKind::Message(name, words), None, Some(time)));
    }
    let stamp = match date_and_time(line) {
        Some((date, time, rest)) => may_be(LineForm::Dated).then_some((Some(date), time, rest)),
        None => time(line).filter(|_| may_be(LineForm::Timed)).map(|(time, rest)| (None, time, rest)),
    };
    if let Some((date, time, rest)) = stamp
        && let Some(words) = rest.strip_prefix([',', ':'])
    {
        // iPhones have a colon before a notice.
        let kind = said(words).filter(|_| rest.starts_with(',')).unwrap_or(HeadKind::Notice(words.trim()));
        return Some((kind, date, Some(time)));
    }
    ChatNotice::read_all(line).map(|_| (HeadKind::Notice(line.trim()), None, None))
}

/// ` name : text`. The name and the text may be empty.
fn said(text: &str) -> Option<HeadKind<'_>> {
    let (name, words) = text.split_once(" : ").or_else(|| Some((text.strip_suffix(" :")?, "")))?;
    (!name.contains('\n')).then_some(HeadKind::Message(name.trim(), words))
}

/// `[name] [time] text`. A name may have brackets itself.
fn in_brackets(line: &str) -> Option<(&str, Time, &str)> {
    let inside = line.strip_prefix('[')?;
    inside.lines().next()?.match_indices("] [").find_map(|(end, between)| {
        let (name, rest) = inside.split_at_checked(end)?;
        let (time, rest) = time(rest.get(between.len()..)?)?;
        let text = rest.strip_prefix(']')?;
        Some((name.trim(), time, text.strip_prefix(' ').unwrap_or(text)))
    })
}
