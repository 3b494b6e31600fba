//! Reads the values of flags.

use std::ops::RangeInclusive;
use std::time::Duration;

use clap::builder::{RangedI64ValueParser, TypedValueParser};

/// A whole number within `range`.
pub(crate) fn number(range: RangeInclusive<i64>) -> RangedI64ValueParser<usize> {
    RangedI64ValueParser::new().range(range)
}

/// A whole number of seconds within `range`.
pub(crate) fn whole_seconds(range: RangeInclusive<u64>) -> impl TypedValueParser<Value = Duration> {
    clap::value_parser!(u64).range(range).map(Duration::from_secs)
}

/// A whole number of milliseconds within `range`.
pub(crate) fn whole_ms(range: RangeInclusive<u64>) -> impl TypedValueParser<Value = Duration> {
    clap::value_parser!(u64).range(range).map(Duration::from_millis)
}

/// Seconds of a knob.
pub(crate) fn seconds(text: &str) -> Result<Duration, String> {
    let seconds: f64 = text.parse().map_err(|_| "a number of seconds".to_owned())?;
    // A board has room for no more.
    if (0.0..=86_400.0).contains(&seconds) {
        Ok(Duration::from_secs_f64(seconds))
    } else {
        Err("0 to 86400".to_owned())
    }
}

/// A rate of a knob.
pub(crate) fn rate(text: &str) -> Result<f64, String> {
    let rate: f64 = text.parse().map_err(|_| "a number".to_owned())?;
    if (0.001..=1e6).contains(&rate) { Ok(rate) } else { Err("0.001 to 1000000".to_owned()) }
}
