//! Quiet hours in the user's time zone. The rules of time zones are those of this build, so nothing that is
//! replicated depends on them.

use jiff::Timestamp;
use jiff::tz::TimeZone;
use madang_model::row::QuietHours;

/// Minutes of a day.
const DAY: u16 = 24 * 60;

/// Whether the time is in the quiet hours. An unknown time zone counts as UTC.
pub(super) fn is_quiet(hours: &QuietHours, now_ms: u64) -> bool {
    let now = i64::try_from(now_ms).ok().and_then(|now_ms| Timestamp::from_millisecond(now_ms).ok());
    let Some(now) = now else { return false };
    let zone = TimeZone::get(&hours.time_zone).unwrap_or(TimeZone::UTC);
    let time = now.to_zoned(zone);
    let minute = u16::from(time.hour().unsigned_abs()) * 60 + u16::from(time.minute().unsigned_abs());
    let since = (minute + DAY - hours.from_minute.min(DAY)) % DAY;
    let length = (hours.to_minute.min(DAY) + DAY - hours.from_minute.min(DAY)) % DAY;
    since < length
}

#[cfg(test)]
mod tests {
    use super::*;

    fn hours(from: u16, to: u16, time_zone: &str) -> QuietHours {
        QuietHours { from_minute: from * 60, to_minute: to * 60, time_zone: time_zone.into() }
    }

    #[test]
    fn the_night_goes_over_midnight_in_the_users_own_time_zone() {
        // 2026-07-01 14:30 UTC: 23:30 in Seoul, 16:30 in Berlin.
        let now_ms = 1_782_916_200_000;
        assert!(is_quiet(&hours(22, 7, "Asia/Seoul"), now_ms));
        assert!(!is_quiet(&hours(22, 7, "Europe/Berlin"), now_ms));
        assert!(is_quiet(&hours(16, 17, "Europe/Berlin"), now_ms));
        assert!(!is_quiet(&hours(0, 23, "Asia/Seoul"), now_ms), "the end is not in it");
        assert!(is_quiet(&hours(14, 15, "Nowhere/Atlantis"), now_ms), "UTC");
        assert!(!is_quiet(&hours(9, 9, "UTC"), now_ms), "no time at all");
    }

    #[test]
    fn summer_time_counts() {
        // 2026-01-01 21:30 UTC is 22:30 in Berlin, 2026-07-01 21:30 UTC is 23:30.
        let night = hours(23, 7, "Europe/Berlin");
        assert!(!is_quiet(&night, 1_767_303_000_000));
        assert!(is_quiet(&night, 1_782_941_400_000));
    }
}
