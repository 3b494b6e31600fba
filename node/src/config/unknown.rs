//! Describes unknown keys: their position, and the setting that was probably meant.

use std::fmt;

use super::error::{Origin, lines};
use super::section::Config;
use super::setting::SettingInfo;

/// Less similar names (0 to 1) are not suggested: they would only confuse.
const LIKENESS_MIN: f64 = 0.6;

/// Longer keys are like no setting, and comparing them would take long.
const COMPARED_BYTES_MAX: usize = 256;
/// Further unknown keys are only counted: each description searches the file and all settings.
const DESCRIBED_MAX: usize = 50;

/// All keys that are not settings.
#[derive(Debug, Default)]
pub struct UnknownKeys {
    first: Vec<UnknownKey>,
    more: usize,
}

impl UnknownKeys {
    pub(super) fn add(&mut self, describe: impl FnOnce() -> UnknownKey) {
        if self.first.len() < DESCRIBED_MAX {
            self.first.push(describe());
        } else {
            self.more += 1;
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.first.is_empty()
    }
}

impl fmt::Display for UnknownKeys {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&lines(&self.first))?;
        if self.more > 0 {
            write!(f, "\nand {} more; is this a file of madang's settings?", self.more)?;
        }
        Ok(())
    }
}

/// A key that is not a setting.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct UnknownKey {
    /// The key as it was given.
    key: String,
    /// The file, variable or flag that set it.
    origin: Origin,
    /// The line in the file, from 1.
    line: Option<usize>,
    /// The setting with the most similar name.
    nearest: Option<&'static str>,
}

impl fmt::Display for UnknownKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "unknown setting `{}` in {}", self.key, self.origin)?;
        if let Some(line) = self.line {
            write!(f, ", line {line}")?;
        }
        // A line of `madang config print` that was copied below a header.
        if let (Origin::File(_), Some((section, name))) = (&self.origin, self.key.split_once('.'))
            && Config::settings().any(|setting| setting.key == name)
        {
            return write!(
                f,
                "; `{name}` is below [{section}]: move it above the first [section] of the file"
            );
        }
        match self.nearest {
            Some(nearest) => {
                write!(f, "; did you mean `{nearest}`?")?;
                match &self.origin {
                    // A missing underscore is easily overlooked.
                    Origin::Variable(name) if !name.contains("__") => {
                        write!(f, " Its variable is MADANG_{}", nearest.replace('.', "__").to_uppercase())
                    }
                    _ => Ok(()),
                }
            }
            None => write!(f, "; `madang config print` shows all settings"),
        }
    }
}

/// Describes the unknown `key`. `line` is its line if it is in a file.
pub(super) fn describe(key: &str, origin: &Origin, line: Option<usize>) -> UnknownKey {
    UnknownKey { key: key.to_owned(), origin: origin.clone(), line, nearest: nearest(key) }
}

/// The setting that `key` probably means: one that differs only in case, dashes and dots, or else the most
/// similar one, by its whole key or by its name without the section. Among equally similar ones the first wins,
/// which is the one for clients.
fn nearest(key: &str) -> Option<&'static str> {
    if key.len() > COMPARED_BYTES_MAX {
        return None;
    }
    let plain = |key: &str| key.to_lowercase().replace(['.', '-'], "_");
    if let Some(same) = Config::settings().find(|setting| plain(setting.key) == plain(key)) {
        return Some(same.key);
    }
    let key = key.to_lowercase().replace('-', "_");
    let name = key.rsplit('.').next().unwrap_or(&key);
    let likeness = |setting: &SettingInfo| {
        let whole = strsim::jaro_winkler(&key, setting.key);
        // A correct name in the wrong section is a common mistake.
        whole.max(strsim::jaro_winkler(name, setting.name()) * 0.95)
    };
    let mut best: Option<(f64, usize, &'static str)> = None;
    for setting in Config::settings() {
        let (like, edits) = (likeness(setting), strsim::levenshtein(&key, setting.key));
        let is_better = |(best, fewest, _)| like > best || (like == best && edits < fewest);
        if like >= LIKENESS_MIN && best.is_none_or(is_better) {
            best = Some((like, edits, setting.key));
        }
    }
    best.map(|(_, _, key)| key)
}

/// Describes an unknown key that was given with a flag.
pub fn unknown_flag(key: &str, flag: &'static str) -> UnknownKeys {
    UnknownKeys { first: vec![describe(key, &Origin::Flag(flag), None)], more: 0 }
}
