//! The text of a message in Slack's form. Programs fill it in many ways, so a field of another type than expected is
//! left out, not refused.

use madang_model::row::Mentions;
use serde_json::Value;

use super::markup;

/// The text of a message: its blocks, or else its `text`, and its attachments.
pub(super) fn text(message: &Value, mentions: &mut Mentions) -> String {
    let mut lines = SlackLines { mentions, lines: Vec::new() };
    // With blocks, `text` is what notifications show instead.
    if !lines.blocks(message) {
        lines.add(string(message, "text"));
    }
    for attachment in list(message, "attachments") {
        lines.attachment(attachment);
    }
    lines.lines.join("\n")
}

/// The text field `name`, unless it is missing or empty.
pub(super) fn string<'a>(of: &'a Value, name: &str) -> Option<&'a str> {
    of.get(name).and_then(Value::as_str).filter(|text| !text.trim().is_empty())
}

fn list<'a>(of: &'a Value, name: &str) -> &'a [Value] {
    of.get(name).and_then(Value::as_array).map_or(&[], Vec::as_slice)
}

struct SlackLines<'a> {
    mentions: &'a mut Mentions,
    lines: Vec<String>,
}

impl SlackLines<'_> {
    fn add(&mut self, text: Option<&str>) {
        if let Some(text) = text {
            let text = markup::read(text, self.mentions);
            self.lines.push(text.trim_end().to_owned());
        }
    }

    fn attachment(&mut self, attachment: &Value) {
        let before = self.lines.len();
        self.add(string(attachment, "pretext"));
        let link = string(attachment, "title_link");
        match (string(attachment, "title"), link) {
            (Some(title), Some(link)) => {
                let title = markup::read(title, self.mentions);
                self.lines.push(format!("{title} ({link})"));
            }
            (title, _) => self.add(title),
        }
        self.add(string(attachment, "text"));
        for field in list(attachment, "fields") {
            match (string(field, "title"), value(field)) {
                (Some(title), Some(value)) => self.add(Some(&format!("{title}: {value}"))),
                (title, value) => self.add(title.or(value.as_deref())),
            }
        }
        self.blocks(attachment);
        if self.lines.len() == before {
            self.add(string(attachment, "fallback"));
        }
    }

    /// Adds the texts of blocks. Returns whether there were any.
    fn blocks(&mut self, of: &Value) -> bool {
        let before = self.lines.len();
        for block in list(of, "blocks") {
            match string(block, "type") {
                Some("markdown") => self.add(string(block, "text")),
                Some("context") => {
                    let texts: Vec<&str> =
                        list(block, "elements").iter().filter_map(|text| string(text, "text")).collect();
                    self.add(Some(texts.join(" ").as_str()).filter(|text| !text.is_empty()));
                }
                Some("rich_text") => {
                    let mut text = String::new();
                    rich_text(block, &mut text);
                    // It was not escaped, so there are no marks to read.
                    self.lines.extend(Some(text.trim().to_owned()).filter(|text| !text.is_empty()));
                }
                // Sections and headers.
                _ => {
                    self.add(block.get("text").and_then(|text| string(text, "text")));
                    for field in list(block, "fields") {
                        self.add(string(field, "text"));
                    }
                }
            }
        }
        self.lines.len() > before
    }
}

/// A field's value, which some programs send as a number.
fn value(field: &Value) -> Option<String> {
    match field.get("value")? {
        Value::String(text) if !text.trim().is_empty() => Some(text.clone()),
        Value::Number(number) => Some(number.to_string()),
        Value::Bool(is_so) => Some(is_so.to_string()),
        _ => None,
    }
}

/// The text below an element of rich text. The parser has limited how deep it is.
fn rich_text(element: &Value, into: &mut String) {
    for child in list(element, "elements") {
        let is_line = matches!(
            string(child, "type"),
            Some("rich_text_section" | "rich_text_list" | "rich_text_quote" | "rich_text_preformatted")
        );
        match string(child, "type") {
            Some("link") => into.extend([string(child, "text").or(string(child, "url")).unwrap_or_default()]),
            Some("user") => into.extend(["@", string(child, "user_id").unwrap_or_default()]),
            Some("broadcast") => into.extend(["@", string(child, "range").unwrap_or_default()]),
            Some("emoji") => into.extend([":", string(child, "name").unwrap_or_default(), ":"]),
            _ => into.push_str(child.get("text").and_then(Value::as_str).unwrap_or_default()),
        }
        rich_text(child, into);
        if is_line && !into.ends_with('\n') {
            into.push('\n');
        }
    }
}
