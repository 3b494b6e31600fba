//! Numbers in the sentences that commands print.

use std::fmt::Display;

/// A number with the words that agree with it: "1 file is", "2 files are".
pub(crate) fn counted(number: impl Display, one: &str, several: &str) -> String {
    let number = number.to_string();
    format!("{number} {}", if number == "1" { one } else { several })
}
