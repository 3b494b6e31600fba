//! Why settings are refused, and where a value came from.

use std::fmt;
use std::path::PathBuf;

use crate::config::unknown::UnknownKeys;

/// Why loading the settings failed.
#[derive(Debug, thiserror::Error)]
pub enum ConfigError {
    /// The file cannot be read, or is not TOML.
    #[error("cannot read the configuration: {0}")]
    Unreadable(String),
    /// Unknown keys.
    #[error("{0}")]
    UnknownKeys(UnknownKeys),
    /// Values of the wrong type or out of range, or values that contradict each other.
    #[error("{}", lines(.0))]
    Invalid(Vec<String>),
}

pub(crate) fn lines<T: fmt::Display>(items: &[T]) -> String {
    items.iter().map(ToString::to_string).collect::<Vec<_>>().join("\n")
}

/// The source of a value.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Origin {
    /// The file.
    File(PathBuf),
    /// An environment variable.
    Variable(String),
    /// A flag.
    Flag(&'static str),
}

impl fmt::Display for Origin {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::File(path) => write!(f, "{}", path.display()),
            Self::Variable(name) => write!(f, "the environment variable {name}"),
            Self::Flag(flag) => write!(f, "the flag {flag}"),
        }
    }
}
