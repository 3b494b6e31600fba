//! Combines the layers and records the origin of each value.

use std::collections::BTreeMap;
use std::fmt;
use std::path::PathBuf;

use config::{Value, ValueKind};

use super::check::UsedSettings;
use super::file::SettingsFile;
use super::section::Config;
use super::setting::SettingInfo;
use super::unknown::UnknownKeys;
use super::value;
use super::variable::Variable;
use crate::config::error::{ConfigError, Origin};
use crate::config::{unknown, variable};

/// A value from the command line. It may be a secret, so its `Debug` output only names the setting.
#[derive(Clone)]
pub struct Flag {
    /// The setting, `section.name`.
    pub key: &'static str,
    /// The flag as the user typed it, for messages.
    pub flag: &'static str,
    /// Its value.
    pub value: String,
}

impl fmt::Debug for Flag {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Flag").field("key", &self.key).field("flag", &self.flag).finish_non_exhaustive()
    }
}

/// The sources of settings. Nothing is read from the process itself, so tests can run in parallel.
#[derive(Clone, Default)]
pub struct Layers {
    /// The TOML file.
    pub file: Option<PathBuf>,
    /// The environment variables. An empty one counts as not set.
    pub environment: Vec<(String, String)>,
    /// The flags.
    pub flags: Vec<Flag>,
}

impl fmt::Debug for Layers {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let names: Vec<&String> = self.environment.iter().map(|(name, _)| name).collect();
        let mut layers = f.debug_struct("Layers");
        layers.field("file", &self.file).field("environment", &names).field("flags", &self.flags).finish()
    }
}

/// Loaded settings with their origins.
#[derive(Debug, Clone)]
pub struct Loaded {
    /// The values.
    pub config: Config,
    /// The settings that are not defaults.
    pub origins: BTreeMap<&'static str, Origin>,
    /// The file that was read.
    pub file: Option<PathBuf>,
    /// What was given in a doubtful way, and how it was taken.
    pub warnings: Vec<String>,
    /// The contents of the file, if it cannot be read again.
    pub(super) pipe_contents: Option<SettingsFile>,
}

impl Loaded {
    /// The value of `raft.shards`, if somebody has named a number.
    pub fn shards_set(&self) -> Option<u16> {
        Some(self.config.raft.shards).filter(|shards| *shards > 0)
    }

    /// The file and the number of settings from other sources, as text.
    pub fn summary(&self) -> String {
        let others = self.origins.values().filter(|origin| !matches!(origin, Origin::File(_))).count();
        let file = self.file.as_deref().map_or_else(|| "defaults".to_owned(), |f| f.display().to_string());
        match others {
            0 => file,
            1 => format!("{file}, and 1 setting from flags or the environment"),
            n => format!("{file}, and {n} settings from flags or the environment"),
        }
    }
}

impl Layers {
    /// Reads all layers, refuses unknown keys and checks every value.
    pub fn load(self) -> Result<Loaded, ConfigError> {
        self.load_for(UsedSettings::All)
    }

    /// The same for a command: of the rules between settings it checks only those of the settings that it uses.
    pub(crate) fn load_for(self, used: UsedSettings) -> Result<Loaded, ConfigError> {
        let file = self.file.as_deref().map(SettingsFile::read).transpose()?;
        self.load_checked(file, used)
    }

    /// Like [`Self::load`], with the contents of the file.
    pub(super) fn load_with(self, file: Option<SettingsFile>) -> Result<Loaded, ConfigError> {
        self.load_checked(file, UsedSettings::All)
    }

    fn load_checked(self, file: Option<SettingsFile>, used: UsedSettings) -> Result<Loaded, ConfigError> {
        let mut given = CollectedSettings::default();
        if let Some(file) = &file {
            given.add_file(file)?;
        }
        given.add_environment(&self.environment, &self.flags);
        given.add_flags(&self.flags);
        given.values.values_mut().for_each(|(_, value, _)| value::split_lines(value));
        let warnings = std::mem::take(&mut given.warnings);
        let (mut config, origins) = given.resolve()?;
        config.mail.settle(|key| origins.contains_key(key));
        used.check(&config).map_err(ConfigError::Invalid)?;
        Ok(Loaded {
            config,
            origins,
            file: file.as_ref().map(|file| file.path.clone()),
            warnings,
            pipe_contents: file.filter(SettingsFile::can_be_read_once),
        })
    }
}

/// What the layers have set so far: for each setting the value of the last layer, and all unknown
/// keys.
#[derive(Default)]
struct CollectedSettings {
    values: BTreeMap<&'static str, (&'static SettingInfo, Value, Origin)>,
    unknown: UnknownKeys,
    warnings: Vec<String>,
}

impl CollectedSettings {
    fn add_file(&mut self, file: &SettingsFile) -> Result<(), ConfigError> {
        let origin = Origin::File(file.path.clone());
        for (key, value) in leaves(file.values()?) {
            match Config::settings().find(|setting| setting.key == key) {
                Some(setting) => self.add(setting, value, origin.clone()),
                None => self.unknown.add(|| unknown::describe(&key, &origin, file.line_of(&key))),
            }
        }
        Ok(())
    }

    fn add_environment(&mut self, variables: &[(String, String)], flags: &[Flag]) {
        let is_set = |(_, text): &&(String, String)| !madang_text::trim(text).is_empty();
        let mut meant = Vec::new();
        for (name, text) in variables.iter().filter(is_set) {
            let origin = Origin::Variable(name.clone());
            match variable::read(name, text) {
                Variable::Setting(setting) => self.add_text(setting, text, origin),
                Variable::Unknown => {
                    self.unknown.add(|| unknown::describe(&variable::key(name), &origin, None))
                }
                Variable::WithoutSection(setting) => meant.push((name, setting, origin)),
                Variable::Foreign => {}
            }
        }
        for (name, setting, origin) in meant {
            if !self.is_given(setting, flags) {
                self.ignore(name, &origin);
            }
        }
    }

    fn is_given(&self, setting: &SettingInfo, flags: &[Flag]) -> bool {
        let mut given = self.values.keys().copied().chain(flags.iter().map(|flag| flag.key));
        // `peer.secret_file` also replaces `peer.secret`.
        given.any(|key| key.starts_with(setting.key))
    }

    /// Warns of a variable that may be a mistyped setting, or one of the operator's own script.
    fn ignore(&mut self, name: &str, origin: &Origin) {
        self.warnings.push(format!("ignored: {}", unknown::describe(&variable::key(name), origin, None)));
    }

    fn add_flags(&mut self, flags: &[Flag]) {
        for flag in flags {
            if let Some(setting) = Config::settings().find(|setting| setting.key == flag.key) {
                self.add_text(setting, &flag.value, Origin::Flag(flag.flag));
            }
        }
    }

    fn add_text(&mut self, setting: &'static SettingInfo, text: &str, origin: Origin) {
        let (value, doubt) = value::from_text(setting, text);
        self.warnings.extend(doubt.map(|doubt| format!("{} {doubt} (from {origin})", setting.key)));
        self.add(setting, value, origin);
    }

    fn add(&mut self, setting: &'static SettingInfo, value: Value, origin: Origin) {
        self.values.insert(setting.key, (setting, value, origin));
    }

    /// The settings, and the origins of those that are not defaults.
    fn resolve(self) -> Result<(Config, BTreeMap<&'static str, Origin>), ConfigError> {
        let Self { values, unknown, .. } = self;
        if !unknown.is_empty() {
            return Err(ConfigError::UnknownKeys(unknown));
        }
        let (mut origins, mut wrong) = (BTreeMap::new(), Vec::new());
        let mut builder = config::Config::builder();
        for (key, (setting, value, origin)) in values {
            match value::convert(setting, value) {
                Ok(value) => builder = builder.set_override(key, value).map_err(invalid)?,
                Err(reason) => wrong.push(format!("{key} {reason} (from {origin})")),
            }
            origins.insert(key, origin);
        }
        if !wrong.is_empty() {
            return Err(ConfigError::Invalid(wrong));
        }
        let config = builder.build().and_then(config::Config::try_deserialize).map_err(invalid)?;
        Ok((config, origins))
    }
}

fn invalid(error: config::ConfigError) -> ConfigError {
    ConfigError::Invalid(vec![error.to_string()])
}

/// All values that are not tables, by dotted key.
fn leaves(root: Value) -> BTreeMap<String, Value> {
    let mut found = BTreeMap::new();
    let mut open = vec![(String::new(), root)];
    while let Some((prefix, value)) = open.pop() {
        match value.kind {
            ValueKind::Table(table) => {
                for (name, value) in table {
                    let key = if prefix.is_empty() { name } else { format!("{prefix}.{name}") };
                    open.push((key, value));
                }
            }
            _ => {
                found.insert(prefix, value);
            }
        }
    }
    found
}
