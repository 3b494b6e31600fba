//! Parses values by the type of their setting.

use config::{Value, ValueKind};
use madang_text::trim;

use super::setting::{SettingInfo, ValueShape};
use super::{address, file, path};

/// Reads a value from a flag or a variable, which are always texts. Also answers what is doubtful about it, as the end of
/// a sentence that begins with the setting.
pub(super) fn from_text(setting: &SettingInfo, text: &str) -> (Value, Option<String>) {
    match setting.shape {
        ValueShape::List(what) => list(trim(text), what),
        // Spaces around a secret may be part of it; `serve` decides.
        ValueShape::Secret => (Value::from(text), None),
        _ => (Value::from(trim(text)), None),
    }
}

fn list(text: &str, what: &str) -> (Value, Option<String>) {
    let (items, is_doubtful) = items(text);
    let doubt = is_doubtful.then(|| format!("is split at its commas, brackets included: `{text}` is not a list of {what} like `[\"a\", \"b\"]`"));
    (Value::from(items), doubt)
}

/// Parses a list: a TOML array, or else items separated by commas. Also says whether it only looks like an
/// array. An IPv6 address may begin with a bracket too.
fn items(text: &str) -> (Vec<String>, bool) {
    let is_address =
        |inner: &str| inner.split(']').next().is_some_and(|ip| ip.parse::<std::net::Ipv6Addr>().is_ok());
    let is_like_array = text.strip_prefix('[').is_some_and(|inner| !is_address(inner));
    if is_like_array && let Some(array) = array(text) {
        return (array.iter().map(Value::to_string).collect(), false);
    }
    (text.split(',').map(trim).filter(|item| !item.is_empty()).map(str::to_owned).collect(), is_like_array)
}

/// Splits the items of a list at their line breaks.
pub(super) fn split_lines(value: &mut Value) {
    let split = |item: Value| match &item.kind {
        ValueKind::String(text) if text.contains(['\n', '\r']) => {
            text.split(['\n', '\r']).map(trim).filter(|line| !line.is_empty()).map(Value::from).collect()
        }
        _ => vec![item],
    };
    if let ValueKind::Array(items) = &mut value.kind {
        *items = items.drain(..).flat_map(split).collect();
    }
}

/// Reads one of `words`, in any case.
fn word(words: &[&str], text: &str) -> Result<Value, String> {
    let lower = trim(text).to_lowercase();
    let word = if matches!(lower.as_str(), "ssl" | "ssl/tls" | "tls/ssl") { "tls" } else { &lower };
    if words.contains(&word) {
        Ok(Value::from(word))
    } else {
        Err(format!("must be one of {}, not `{text}`", words.join(", ")))
    }
}

/// Parses a TOML array that has only strings.
pub(super) fn strings(text: &str) -> Option<Vec<String>> {
    let string = |item: Value| if let ValueKind::String(text) = item.kind { Some(text) } else { None };
    array(text)?.into_iter().map(string).collect()
}

fn array(text: &str) -> Option<Vec<Value>> {
    let table = file::values(&format!("list = {text}")).ok()?.into_table().ok()?;
    table.get("list").filter(|_| table.len() == 1)?.clone().into_array().ok()
}

/// Converts a value to the form that the setting's type expects.
///
/// # Errors
/// The value has the wrong type or is out of range, as the end of a sentence that begins with the setting.
pub(super) fn convert(setting: &SettingInfo, value: Value) -> Result<Value, String> {
    let shown = value.to_string();
    match setting.shape {
        ValueShape::Number { unit, min, max } => {
            let number = match &value.kind {
                ValueKind::String(text) => text.parse::<u64>().ok(),
                ValueKind::Float(_) | ValueKind::Boolean(_) => None,
                _ => value.clone().into_uint().ok(),
            };
            match number {
                Some(number) if (min..=max).contains(&number) => Ok(value),
                _ => Err(format!("must be a whole number of {unit} from {min} to {max}, not `{shown}`")),
            }
        }
        ValueShape::Flag if value.clone().into_bool().is_err() => {
            Err(format!("must be true or false, not `{shown}`"))
        }
        ValueShape::Word(words) => word(words, &shown),
        ValueShape::List(what) if !matches!(value.kind, ValueKind::Array(_)) => {
            Err(format!("must be a list of {what}, not `{shown}`"))
        }
        ValueShape::Secret if !matches!(value.kind, ValueKind::String(_)) => {
            Err("must be a text in quotes".to_owned())
        }
        ValueShape::Text(what) if matches!(value.kind, ValueKind::Array(_)) => {
            Err(format!("must be one {what}"))
        }
        ValueShape::Host
        | ValueShape::Url
        | ValueShape::Mailbox
        | ValueShape::Path
        | ValueShape::Address { .. }
            if matches!(value.kind, ValueKind::Array(_)) =>
        {
            Err("must be one, not a list".to_owned())
        }
        ValueShape::Mailbox => Ok(Value::from(trim(&shown).trim_start_matches("mailto:"))),
        ValueShape::Path => {
            path::expand_home(&shown).map(|path| Value::from(path.to_string_lossy().into_owned()))
        }
        ValueShape::Address { port } => {
            address::listen(&shown, port).map(|address| Value::from(address.to_string()))
        }
        _ => Ok(value),
    }
}
