//! Fields of Slack's JSON. Over the years and among other programs that write it, numbers also come as strings, and
//! `null` stands for what is absent.

use serde_json::Value;

/// A text that is not empty.
pub(in crate::import) fn string<'a>(of: &'a Value, name: &str) -> Option<&'a str> {
    of.get(name).and_then(Value::as_str).filter(|text| !text.is_empty())
}

/// A whole number. A fraction is cut off.
pub(in crate::import) fn number(of: &Value, name: &str) -> Option<u64> {
    digits(of, name)?.split('.').next()?.parse().ok()
}

/// A number as it is written.
pub(in crate::import) fn digits(of: &Value, name: &str) -> Option<String> {
    match of.get(name)? {
        Value::Number(number) => Some(number.to_string()),
        _ => string(of, name).map(str::to_owned),
    }
}

pub(in crate::import) fn is_true(of: &Value, name: &str) -> bool {
    of.get(name).is_some_and(|value| *value == true || *value == "true" || *value == 1)
}

pub(in crate::import) fn list<'a>(of: &'a Value, name: &str) -> &'a [Value] {
    of.get(name).and_then(Value::as_array).map_or(&[], Vec::as_slice)
}
