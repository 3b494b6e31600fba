//! The text of a message without its formatting marks, for devices that show a notification as it arrives. Pure.
//!
//! It reads as on the chat page (`node/web/js/text`), whose tests share `plain_text/cases.json`. Spoilers are hidden
//! before. The time is quadratic at worst, so this is only for the few hundred characters of a notification.

use url::Url;

const FENCE: &str = "```";
/// What may stand before an opening mark, beside white space.
const BEFORE_OPENING: &str = "([{<「『《〈【“‘\"'*_~|";
const OPENING_BRACKETS: &str = "([{<「『《〈【“‘";
const CLOSING_BRACKETS: &str = ")]}>」』》〉】”’,";

/// A mark that a later one may close.
struct OpenMark {
    mark: &'static str,
    /// Where it stands in the output.
    at: usize,
    is_within_word: bool,
}

pub(super) fn plain_text(text: &str) -> String {
    let lines: Vec<&str> = text.split('\n').collect();
    let (mut blocks, mut paragraph, mut rest) = (Vec::new(), Vec::new(), lines.as_slice());
    while let [line, further @ ..] = rest {
        let found = code(rest).or_else(|| table(rest));
        let found = found.or_else(|| Some((marked_line(line, lines.len())?, further)));
        let Some((block, further)) = found else {
            paragraph.push(line.strip_prefix("> ").unwrap_or(line));
            rest = further;
            continue;
        };
        blocks.extend(words_of(&std::mem::take(&mut paragraph)));
        blocks.push(block);
        rest = further;
    }
    blocks.extend(words_of(&paragraph));
    blocks.join("\n")
}

fn words_of(paragraph: &[&str]) -> Option<String> {
    Some(inline(paragraph.join("\n").trim_matches('\n'))).filter(|words| !words.trim().is_empty())
}

/// The code between two fences without the name of its language, and the lines after it.
fn code<'a>(lines: &'a [&'a str]) -> Option<(String, &'a [&'a str])> {
    let (first, rest) = lines.split_first()?;
    let beside = first.trim_start().strip_prefix(FENCE).filter(|beside| !beside.contains(FENCE))?;
    let (code, rest) = rest.split_at(rest.iter().position(|line| line.trim_end().ends_with(FENCE))? + 1);
    let is_language =
        code.len() > 1 && beside.chars().all(|c| c.is_ascii_alphanumeric() || "_+#.-".contains(c));
    let code = [if is_language { "" } else { beside }, &code.join("\n")].join("\n");
    Some((code.trim_end().strip_suffix(FENCE)?.trim_end().trim_start_matches('\n').to_owned(), rest))
}

/// The rows of a table without its line of dashes, and the lines after it.
fn table<'a>(lines: &'a [&'a str]) -> Option<(String, &'a [&'a str])> {
    let cells = |line: &'a str| line.trim().trim_matches('|').split('|').map(str::trim);
    let [head, dashes, rest @ ..] = lines else { return None };
    let is_dashes =
        |cell: &str| cell.contains('-') && cell.trim_matches(':').bytes().all(|byte| byte == b'-');
    let has_bars = head.contains('|') && dashes.contains('|');
    let (rows, rest) = rest.split_at(rest.iter().take_while(|line| line.contains('|')).count());
    let row = |line: &&'a str| cells(line).map(inline).collect::<Vec<_>>().join(" · ");
    (has_bars && cells(dashes).all(is_dashes) && cells(head).count() == cells(dashes).count())
        .then(|| (std::iter::once(head).chain(rows).map(row).collect::<Vec<_>>().join("\n"), rest))
}

/// A heading, a rule or an item of a list, in a message of so many lines.
fn marked_line(line: &str, lines: usize) -> Option<String> {
    let is_only = |text: &str, sign: char| text.chars().all(|c| c == sign);
    if lines > 1 && line.trim().len() >= 3 && "-*_".chars().any(|sign| is_only(line.trim(), sign)) {
        return Some("—".to_owned());
    }
    let (marker, rest) = line.trim_start().split_once(' ')?;
    let rest = Some(rest.trim_start()).filter(|rest| !rest.is_empty())?;
    let is_number = |word: &str| {
        word.strip_suffix('.').is_some_and(|digits| digits.parse::<u16>().is_ok_and(|n| n < 1_000))
    };
    let is_item = |word: &str| word == "-" || word == "*" || is_number(word);
    if line.starts_with('#') && marker.len() <= 6 && is_only(marker, '#') {
        return Some(inline(rest));
    }
    // Dates are no lists: `12. 23. 수요일`.
    if !is_item(marker) || rest.split(' ').next().is_some_and(is_item) {
        return None;
    }
    let boxes = [("[ ] ", "☐ "), ("[x] ", "☑ "), ("[X] ", "☑ ")];
    let task = boxes.into_iter().find_map(|(typed, shown)| Some((shown, rest.strip_prefix(typed)?)));
    let (tick, rest) = task.unwrap_or(("", rest));
    Some(format!("{} {tick}{}", if is_number(marker) { marker } else { "•" }, inline(rest)))
}

/// What people type without meaning a mark stays as it is: `*^^*`, `네~~`, `2*3`, `김**님`, `snake_case`.
fn inline(text: &str) -> String {
    let (mut shown, mut open, mut rest, mut before) = (String::new(), Vec::new(), text, '\n');
    while let Some(sign) = rest.chars().next() {
        let behind_run = rest.trim_start_matches(sign);
        let run = rest.strip_suffix(behind_run).unwrap_or_default();
        let further = if let Some((words, further)) = verbatim(rest, run) {
            shown.push_str(&words);
            further
        } else {
            let after = behind_run.chars().next().unwrap_or('\n');
            add_run(&mut shown, &mut open, run, (before, after));
            behind_run
        };
        before = rest.strip_suffix(further).and_then(|taken| taken.chars().next_back()).unwrap_or(sign);
        rest = further;
    }
    shown
}

/// What is shown for an escape, code, a link or an address at the start of a text, and the text behind it. `run` is the
/// text's first character with its repetitions.
fn verbatim<'a>(text: &'a str, run: &str) -> Option<(String, &'a str)> {
    if let Some(escaped) = text.strip_prefix('\\').filter(|escaped| escaped.starts_with(['*', '`', '~'])) {
        return escaped.split_at_checked(1).map(|(sign, rest)| (sign.to_owned(), rest));
    }
    if run.starts_with('`') {
        let (code, rest) =
            text.strip_prefix(run)?.split_once(run).filter(|(code, _)| !code.contains('\n'))?;
        let spaced = code.strip_prefix(' ').and_then(|code| code.strip_suffix(' '));
        return Some((spaced.unwrap_or(code).to_owned(), rest));
    }
    if text.starts_with("https://") || text.starts_with("http://") {
        let address = text.split(|c: char| c.is_whitespace() || !c.is_ascii()).next()?;
        let address = address.trim_end_matches(|c| ".,;:!?*_~`".contains(c));
        return Some((address.to_owned(), text.strip_prefix(address)?));
    }
    // The name alone could say anything, so the host stands beside it.
    let (name, rest) =
        text.strip_prefix('[')?.split_once("](").filter(|(name, _)| !name.contains(['\n', '[', ']']))?;
    let mut depth = 1;
    let (address, rest) = rest.split_once(|c| {
        depth += i32::from(c == '(') - i32::from(c == ')');
        depth == 0
    })?;
    let address = Url::parse(address.split_whitespace().next()?.trim_matches(['<', '>'])).ok()?;
    let leads_to = match address.scheme() {
        "http" | "https" => address.authority().rsplit('@').next()?,
        "mailto" => address.path(),
        _ => return None,
    };
    (!name.trim().is_empty()).then(|| (format!("{} ({leads_to})", inline(name)), rest))
}

/// Adds a row of equal characters. If it closes marks, these and their opening ones are left out.
fn add_run(shown: &mut String, open: &mut Vec<OpenMark>, run: &str, (before, after): (char, char)) {
    let marks: &[&'static str] = match run {
        "***" => &["**", "*"],
        "**" => &["**"],
        "*" => &["*"],
        "_" => &["_"],
        "~~" => &["~~"],
        _ => &[],
    };
    // Hangul may touch two stars.
    let is_bold = run == "**";
    let closes = open.iter().any(|earlier| marks.contains(&earlier.mark))
        && !(before.is_whitespace() || OPENING_BRACKETS.contains(before))
        && (is_bold || !after.is_ascii_alphanumeric());
    let opens = !(closes || after.is_whitespace() || CLOSING_BRACKETS.contains(after))
        && (before.is_whitespace()
            || BEFORE_OPENING.contains(before)
            || (is_bold && !before.is_ascii_alphanumeric()));
    let mut left = run;
    while closes && let Some(index) = open.iter().rposition(|earlier| marks.contains(&earlier.mark)) {
        let OpenMark { mark, at, is_within_word } = open.remove(index);
        let inside = shown.get(at..).unwrap_or_default();
        let has_content = mark == "**" || inside.contains(|c: char| c.is_alphanumeric() || c > '\u{1F000}');
        if has_content && !(is_within_word && inside.contains(char::is_whitespace)) {
            shown.replace_range(at..at + mark.len(), "");
            open.truncate(index);
            left = left.strip_prefix(mark).unwrap_or(left);
        }
    }
    for (mark, offset) in marks.iter().zip([0, 2]).filter(|_| opens) {
        open.retain(|earlier| earlier.mark != *mark);
        open.push(OpenMark { mark, at: shown.len() + offset, is_within_word: before.is_alphabetic() });
    }
    if run.starts_with("\n\n") {
        open.clear();
    }
    shown.push_str(left);
}

/// For `make fuzz`: no letter or digit is added.
pub fn fuzz(text: &str) {
    let text: String = text.chars().take(600).collect();
    let count = |text: &str| text.chars().filter(|c| c.is_alphanumeric()).count();
    // A host is shown in ASCII, and a mail address with escapes.
    assert!(text.contains("](") || count(&plain_text(&text)) <= count(&text), "{text:?}");
    plain_text(&text);
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn a_message_reads_as_on_the_page() {
        let cases: Vec<(String, String)> =
            serde_json::from_str(include_str!("plain_text/cases.json")).unwrap();
        let wrong = cases
            .iter()
            .map(|(typed, shown)| (plain_text(typed), shown))
            .filter(|(found, shown)| found != *shown);
        assert_eq!(wrong.collect::<Vec<_>>(), []);
    }

    proptest! {
        #[test]
        fn any_marks_lose_no_word(words in prop::collection::vec("[*_~`\\\\>#|( \n-]{0,4}[가-힣]", 0..20)) {
            let (text, is_word) = (words.concat(), |c: &char| c.is_alphabetic());
            prop_assert!(plain_text(&text).chars().filter(is_word).eq(text.chars().filter(is_word)));
        }
    }
}
