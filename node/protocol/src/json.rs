//! Lenient and strict JSON reading: equivalent spellings are read alike, ambiguous objects are refused, and
//! errors are described in terms of JSON.

use std::fmt;

use serde::Deserialize;
use serde::de::{self, DeserializeSeed, Deserializer, MapAccess, SeqAccess, Visitor};
use serde_json::{Map, Number, Value};

/// Up to here, a whole number that is written with a fraction of zero is exact.
const EXACT_MAX: f64 = 9_007_199_254_740_992.0;

/// The byte order mark that some editors put at the start of a text (RFC 8259, section 8.1).
const BYTE_ORDER_MARK: char = '\u{feff}';

/// `text` without a leading byte order mark.
pub(super) fn strip_byte_order_mark(text: &str) -> &str {
    text.strip_prefix(BYTE_ORDER_MARK).unwrap_or(text)
}

/// Parses JSON. `80.0` is read as `80`.
///
/// # Errors
/// The text is not JSON, or one of its objects has a field twice.
pub fn parse_strict(text: &[u8]) -> serde_json::Result<Value> {
    let text = text.strip_prefix("\u{feff}".as_bytes()).unwrap_or(text);
    serde_json::from_slice::<Strict>(text).map(|tree| tree.0)
}

struct Strict(Value);

impl<'de> Deserialize<'de> for Strict {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        from.deserialize_any(StrictVisitor).map(Self)
    }
}

struct StrictVisitor;

impl<'de> DeserializeSeed<'de> for StrictVisitor {
    type Value = Value;

    fn deserialize<D: Deserializer<'de>>(self, from: D) -> Result<Value, D::Error> {
        from.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for StrictVisitor {
    type Value = Value;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("JSON")
    }

    fn visit_unit<E>(self) -> Result<Value, E> {
        Ok(Value::Null)
    }

    fn visit_bool<E>(self, value: bool) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_i64<E>(self, value: i64) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_u64<E>(self, value: u64) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_f64<E>(self, value: f64) -> Result<Value, E> {
        let is_whole = value.fract() == 0.0 && value.abs() <= EXACT_MAX;
        let whole = is_whole.then(|| format!("{value:.0}").parse::<i64>().ok()).flatten();
        Ok(whole.map(Number::from).or_else(|| Number::from_f64(value)).map_or(Value::Null, Value::Number))
    }

    fn visit_str<E>(self, value: &str) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_string<E>(self, value: String) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<Value, A::Error> {
        let mut array = Vec::new();
        while let Some(item) = items.next_element_seed(StrictVisitor)? {
            array.push(item);
        }
        Ok(Value::Array(array))
    }

    fn visit_map<A: MapAccess<'de>>(self, mut fields: A) -> Result<Value, A::Error> {
        let mut object = Map::new();
        while let Some(name) = fields.next_key::<String>()? {
            if object.contains_key(&name) {
                return Err(de::Error::custom(format_args!("duplicate field `{name}`")));
            }
            object.insert(name, fields.next_value_seed(StrictVisitor)?);
        }
        Ok(Value::Object(object))
    }
}

/// Whether a serde error says that a number has a fraction. The fraction may be zero.
pub(super) fn is_fraction_error(reason: &str) -> bool {
    reason.contains("invalid type: floating point")
}

/// An error without its line and column: serde_json counts them from the start of the fields, which would
/// mislead.
pub(super) fn strip_position(reason: &str) -> &str {
    reason.split_once(" at line ").map_or(reason, |(reason, _)| reason)
}

/// Describes a serde error in terms of JSON instead of Rust types.
pub(super) fn describe_as_json_error(reason: &str) -> String {
    match reason {
        "invalid digit found in string" | "cannot parse integer from empty string" => {
            return "a whole number is wanted".to_owned();
        }
        "number too large to fit in target type" => return "a smaller number is wanted".to_owned(),
        "provided string was not `true` or `false`" => return "`true` or `false` is wanted".to_owned(),
        _ => {}
    }
    let Some((found, expected)) = reason.rsplit_once(", expected ") else { return reason.to_owned() };
    let expected = match expected {
        "u8" => "a whole number from 0 to 255",
        "u16" => "a whole number from 0 to 65535",
        "u32" => "a whole number from 0 to 4294967295",
        "u64" | "usize" => "a whole number from 0 on",
        "i64" => "a whole number",
        "a sequence" => "an array",
        "a map" => "an object",
        _ if expected.starts_with("struct ") || expected.starts_with("internally tagged enum ") => {
            "an object"
        }
        _ => expected,
    };
    let found = match found {
        "invalid type: sequence" => "invalid type: array",
        "invalid type: map" => "invalid type: object",
        _ => found,
    };
    format!("{found}, expected {expected}")
}

/// Reads an object or `null`. Serde alone would also accept an array of the field values, and report errors
/// about these.
pub(super) fn object<'de, T, D>(from: D) -> Result<Option<T>, D::Error>
where
    T: Deserialize<'de> + Fields,
    D: Deserializer<'de>,
{
    struct ObjectVisitor<T>(std::marker::PhantomData<T>);

    impl<'de, T: Deserialize<'de> + Fields> Visitor<'de> for ObjectVisitor<T> {
        type Value = Option<T>;

        fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            write!(f, "an object with {}", T::FIELDS)
        }

        fn visit_unit<E>(self) -> Result<Self::Value, E> {
            Ok(None)
        }

        fn visit_map<A: MapAccess<'de>>(self, fields: A) -> Result<Self::Value, A::Error> {
            T::deserialize(de::value::MapAccessDeserializer::new(fields)).map(Some)
        }
    }
    from.deserialize_any(ObjectVisitor(std::marker::PhantomData))
}

/// An object inside a request.
pub(super) trait Fields {
    /// The fields it has, for error messages.
    const FIELDS: &'static str;
}

/// Reads an optional text. An empty one counts as absent, because forms send emptied fields that way.
pub(super) fn unless_empty<'de, T, D>(from: D) -> Result<Option<T>, D::Error>
where
    T: Deserialize<'de>,
    D: Deserializer<'de>,
{
    match Option::<String>::deserialize(from)? {
        Some(text) if !text.is_empty() => T::deserialize(de::value::StringDeserializer::new(text)).map(Some),
        _ => Ok(None),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn what_means_the_same_is_read_the_same() {
        for (text, expected) in [
            (r#"{"limit":80.0,"deep":[{"x":-3.0},1e3]}"#, json!({"limit": 80, "deep": [{"x": -3}, 1000]})),
            ("\u{feff} {\"a\":null}", json!({"a": null})),
            (r#"[0.5,1e300,18446744073709551615,"5.0",true]"#, json!([0.5, 1e300, u64::MAX, "5.0", true])),
        ] {
            assert_eq!(parse_strict(text.as_bytes()).unwrap(), expected);
        }
    }

    #[test]
    fn a_field_that_is_there_twice_is_refused_at_any_depth() {
        for text in [r#"{"a":1,"a":1}"#, r#"{"a":[{"b":{},"c":1,"b":{}}]}"#, r#"{"a":1,"\u0061":2}"#] {
            assert!(
                parse_strict(text.as_bytes()).unwrap_err().to_string().starts_with("duplicate field `"),
                "{text}"
            );
        }
    }

    proptest::proptest! {
        #[test]
        fn a_tree_is_what_serde_json_reads(text in r#"[\[\]{}",:0-9.eabtruefalsnl -]{0,40}"#) {
            if let Ok(ours) = parse_strict(text.as_bytes()) {
                let theirs: Value = serde_json::from_str(&text).unwrap();
                proptest::prop_assert_eq!(normal(theirs), ours);
            }
        }
    }

    fn normal(value: Value) -> Value {
        match value {
            Value::Array(items) => items.into_iter().map(normal).collect(),
            Value::Object(fields) => fields.into_iter().map(|(name, value)| (name, normal(value))).collect(),
            Value::Number(number) if number.is_f64() => {
                StrictVisitor.visit_f64::<de::value::Error>(number.as_f64().unwrap()).unwrap()
            }
            other => other,
        }
    }
}
