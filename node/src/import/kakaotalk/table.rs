//! Reads the CSV file of macOS, also after a spreadsheet has saved it.

use jiff::civil::DateTime;

use super::chat::{ChatEntry, LineOfFile, SavedChat, excerpt};
use super::earlier::was_left_out;
use super::heading::ChatHeading;
use super::lines::is_like_a_message;
use super::notice::{ChatNotice, NoticeKind};
use super::stamp::date_and_time;
use crate::import::ImportError;
use crate::import::remarks::{LeftOut, Remarks};

const COLUMNS: [&str; 3] = ["Date", "User", "Message"];
/// Lines among which the names of the columns are looked for. A title or `sep=;` may stand above them.
const HEAD_LINES_MAX: usize = 10;

/// Where a table begins, and how it is laid out.
pub(super) struct ChatTable<'a> {
    /// From the names of the columns on, if it has them.
    text: &'a str,
    has_names: bool,
    lines_above: usize,
    separator: u8,
    /// Where each of [`COLUMNS`] is.
    columns: [usize; 3],
    /// How many columns have a name.
    width: usize,
}

impl<'a> ChatTable<'a> {
    /// `None`: the text is no table.
    pub(super) fn find(text: &'a str) -> Option<Self> {
        Self::with_names(text).or_else(|| Self::without_names(text))
    }

    /// A table whose first line was taken out. It begins as only macOS writes it: `2025-03-04 09:05:10,"`.
    fn without_names(text: &'a str) -> Option<Self> {
        let (date, rest) = text.trim_start().lines().next()?.split_once(',')?;
        let is_date = date_and_time(date.trim_matches('"')).is_some_and(|(.., rest)| rest.trim().is_empty());
        let is_row = is_date && !rest.starts_with(' ') && rest.contains(',');
        is_row.then_some(Self {
            text,
            has_names: false,
            lines_above: 0,
            separator: b',',
            columns: [0, 1, 2],
            width: 3,
        })
    }

    fn with_names(text: &'a str) -> Option<Self> {
        let mut rest = text;
        for lines_above in 0..HEAD_LINES_MAX {
            let line = rest.split(['\n', '\r']).next().filter(|line| !is_like_a_message(line))?;
            for separator in *b",;\t|" {
                let names = || line.split(char::from(separator)).map(|name| name.trim().trim_matches('"'));
                let place = |column: &str| names().position(|name| name.trim().eq_ignore_ascii_case(column));
                if let [Some(date), Some(user), Some(message)] = COLUMNS.map(place) {
                    let (columns, width) = ([date, user, message], names().count());
                    return Some(Self {
                        text: rest,
                        has_names: true,
                        lines_above,
                        separator,
                        columns,
                        width,
                    });
                }
            }
            rest = rest.get(line.len()..)?;
            rest = rest.strip_prefix("\r\n").or_else(|| rest.get(1..))?;
        }
        None
    }

    /// Reads all rows.
    ///
    /// # Errors
    /// A cell is longer than people write or has lost a quote, or a message has no date.
    pub(super) fn read(&self, file: &'a str, remarks: &mut Remarks) -> Result<SavedChat<'a>, ImportError> {
        let heading = ChatHeading::read(file, "");
        let mut chat = SavedChat { heading, entries: Vec::new(), earlier_first: None };
        let reader = csv::ReaderBuilder::new()
            .flexible(true)
            .has_headers(self.has_names)
            .delimiter(self.separator)
            .from_reader(self.text.as_bytes());
        let (mut place, mut counted) = (LineOfFile { file, line: self.lines_above + 1 }, 0);
        // Rows of any length in valid text have no errors.
        for row in reader.into_records().flatten() {
            // A row's position is before the line ends that the library skips.
            let start = row.position().and_then(|at| usize::try_from(at.byte()).ok()).unwrap_or(counted);
            let rest = self.text.get(start..).unwrap_or_default().trim_start_matches(['\r', '\n']);
            let start = self.text.len() - rest.len();
            let above = self.text.get(counted..start).unwrap_or_default();
            place.line += above.matches(['\n', '\r']).count() - above.matches("\r\n").count();
            counted = start;

            self.check_quotes(place, rest, &row, remarks)?;
            place.check_length(row.iter().map(str::len).max().unwrap_or_default())?;
            if row.iter().skip(self.width).any(|cell| !cell.trim().is_empty()) {
                remarks.doubt(format!("{place}: cells behind the last column are left out"));
            }
            let [date, name, text] = self.columns.map(|column| row.get(column).unwrap_or_default());
            add_row(&mut chat, place, [date.trim(), name.trim(), text], remarks)?;
        }
        Ok(chat)
    }

    /// A cell that has lost its closing quote swallows what follows. `text` begins with the row. Rows within proper
    /// quotes stop nothing, since anybody can paste them into a message.
    fn check_quotes(
        &self,
        place: LineOfFile<'_>,
        text: &str,
        row: &csv::StringRecord,
        remarks: &mut Remarks,
    ) -> Result<(), ImportError> {
        let (separator, [date, ..]) = (char::from(self.separator), self.columns);
        let is_date = |cell: &str| {
            date_and_time(cell.trim_matches(['"', ' '])).is_some_and(|(.., rest)| rest.trim().is_empty())
        };
        let is_row =
            |line: &str| line.contains(separator) && line.split(separator).nth(date).is_some_and(is_date);
        let further_lines = || row.iter().flat_map(|cell| cell.split(['\n', '\r']).skip(1));
        let (quotes, has_rows) = (quotes_of_row(text, separator), further_lines().any(is_row));
        if quotes == RowQuotes::Open || (quotes == RowQuotes::Stray && (has_rows || row.len() < self.width)) {
            let why = "a cell begins with a quote but does not end with one; add it, or save the chat again";
            return Err(ImportError::BadLine { place: place.to_string(), why: why.to_owned() });
        }
        if has_rows || (quotes == RowQuotes::Stray && further_lines().next().is_some()) {
            remarks.doubt(format!(
                "{place}: lines of this message may be rows of their own, but stay a part of it"
            ));
        }
        Ok(())
    }
}

#[derive(PartialEq, Eq)]
enum RowQuotes {
    Proper,
    /// A cell goes on behind its closing quote.
    Stray,
    /// The file ends within quotes.
    Open,
}

/// Examines the first row of a text. The library reads all three kinds without an error.
fn quotes_of_row(mut text: &str, separator: char) -> RowQuotes {
    let mut quotes = RowQuotes::Proper;
    loop {
        let is_quoted = text.starts_with('"');
        while let Some(inside) = text.strip_prefix('"') {
            let Some((_, behind)) = inside.split_once('"') else { return RowQuotes::Open };
            text = behind;
        }
        let (bare, behind) = text.split_at(text.find([separator, '\n', '\r']).unwrap_or(text.len()));
        if is_quoted && !bare.trim().is_empty() {
            quotes = RowQuotes::Stray;
        }
        let Some(next) = behind.strip_prefix(separator) else { return quotes };
        text = next;
    }
}

fn add_row<'a>(
    chat: &mut SavedChat<'a>,
    place: LineOfFile<'a>,
    [date, name, text]: [&str; 3],
    remarks: &mut Remarks,
) -> Result<(), ImportError> {
    let notice = ChatNotice::read_all(text).filter(|notice| name.is_empty() || is_by(notice, name));
    let at = match date_and_time(date) {
        Some((date, time, _)) => date.to_datetime(time),
        None if !name.is_empty() => {
            return Err(ImportError::NoDate { place: place.to_string(), value: excerpt(date) });
        }
        None if notice.is_some() => chat.entries.last().map_or(DateTime::MIN, |entry| entry.at),
        None => {
            if let Some(cell) = [text.trim(), date].into_iter().find(|cell| !cell.is_empty()) {
                remarks.leave_out(LeftOut::NoTime);
                remarks.doubt(format!("{place}: `{}` has no date, and is left out", excerpt(cell)));
            }
            return Ok(());
        }
    };
    let message = || ChatEntry::message(place, at, name, text.to_owned());
    if chat.earlier_first.is_none() && !was_left_out(name, text) {
        chat.earlier_first = Some(message());
    }
    chat.entries.push(match notice {
        // The row is the same if that person types these words.
        Some(_) => ChatEntry { is_sure: name.is_empty(), ..ChatEntry::notice(place, at, text) },
        None => message(),
    });
    Ok(())
}

/// Whether KakaoTalk writes this notice under this name: that of who did it, whom not all notices name.
fn is_by(notice: &ChatNotice<'_>, name: &str) -> bool {
    match notice.kind {
        NoticeKind::Joined | NoticeKind::Invited | NoticeKind::Left => notice.subject == name,
        NoticeKind::Removed | NoticeKind::Host | NoticeKind::Other => true,
        NoticeKind::Deleted => false,
    }
}
