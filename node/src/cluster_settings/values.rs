//! Converts between a machine's [`Config`] and the values that machines exchange.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, OpenOptions};
use std::io::{self, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

use madang_model::row::CommunityValues;
use madang_protocol::accounts::invitations::SignUpBy;
use madang_protocol::staff::community::SecondFactorPolicy;
use madang_service::replaceable::SettingsDigest;
use serde_json::{Value, json};
use sha2::{Digest, Sha256};

use crate::config::{Config, LiveConfig, SettingInfo, SettingScope, ValueShape};

/// The largest file that a setting may name.
const FILE_BYTES_MAX: u64 = 1 << 20;
/// A node sizes its links by this before it hears from others, so its default counts as named.
pub(super) const ALWAYS_NAMED: &str = "limits.text_bytes_max";

/// A gateway whose rules differ from the nodes' has their [`SESSION_LIMITS`] among its values, under this key.
pub(super) const OF_NODES: &str = "of_nodes";
pub(super) const SESSION_LIMITS: [&str; 4] = [
    "auth.session_idle_ms",
    "auth.session_age_ms",
    "auth.staff_session_idle_ms",
    "auth.staff_session_age_ms",
];

/// Values by the keys of their settings. A setting that names a file has the file's text. Never log them.
pub(crate) type SettingValues = BTreeMap<String, Value>;

/// The settings of the cluster.
pub(super) fn shared() -> impl Iterator<Item = &'static SettingInfo> {
    Config::settings().filter(|setting| setting.scope != SettingScope::Machine)
}

/// Those that go with no other.
pub(super) fn main_settings() -> impl Iterator<Item = &'static SettingInfo> {
    shared().filter(|setting| setting.main_key() == setting.key)
}

/// The value of a setting that nobody names.
pub(super) fn default_of(key: &str) -> &'static Value {
    static DEFAULTS: LazyLock<Value> = LazyLock::new(|| json!(Config::default()));
    key.split_once('.').and_then(|(section, name)| DEFAULTS.get(section)?.get(name)).unwrap_or(&Value::Null)
}

/// The rules that admins have chosen on the staff page.
pub(super) fn of_admins(stored: &CommunityValues) -> SettingValues {
    let values = [
        ("auth.sign_up", json!(stored.sign_up.map(SignUpBy::from))),
        ("auth.second_factor", json!(stored.second_factor.map(SecondFactorPolicy::from))),
        ("auth.strong_passwords", json!(stored.strong_passwords)),
        ("safety.web_previews", json!(stored.web_previews)),
        ("files.file_bytes_max", json!(stored.file_bytes_max)),
        ("files.user_bytes_max", json!(stored.user_bytes_max)),
    ];
    values
        .into_iter()
        .filter(|(_, value)| !value.is_null())
        .map(|(key, value)| (key.to_owned(), value))
        .collect()
}

/// The settings with which this machine was started.
pub(crate) struct OwnSettings {
    pub(crate) config: Config,
    /// Where the machine has its data.
    pub(crate) folder: PathBuf,
    /// The rules that it names.
    pub(super) rules: SettingValues,
    /// The other settings of the cluster that it names.
    pub(super) others: SettingValues,
    /// The settings whose files cannot be read again.
    pipes: BTreeSet<&'static str>,
}

impl OwnSettings {
    /// Reads the files too. One that cannot be read is left to the part that needs it, which reports the error.
    pub(crate) fn read(live: &LiveConfig, folder: PathBuf, more_words: Vec<String>) -> Self {
        let mut config = live.get().with_page_addresses();
        config.safety.words.extend(more_words);
        let (all, is_node) = (json!(config), !config.gateway.enabled);
        let value_of =
            |key: &str| key.split_once('.').and_then(|(section, name)| all.get(section)?.get(name));
        let mut own =
            Self { config, folder, rules: BTreeMap::new(), others: BTreeMap::new(), pipes: BTreeSet::new() };
        for &SettingInfo { key, scope, shape, .. } in shared() {
            let mut value = value_of(key).cloned().unwrap_or_default();
            // Settings that were built in code have no layers, so another value than the default counts as named.
            let is_named = match scope {
                SettingScope::With(other) => value_of(other) != Some(default_of(other)),
                _ => live.names(key) || value != *default_of(key) || (is_node && key == ALWAYS_NAMED),
            };
            if !is_named {
                continue;
            }
            if let (ValueShape::Path, Some(path)) = (shape, value.as_str().map(Path::new)) {
                let text = madang_text::read(path, FILE_BYTES_MAX);
                own.pipes.extend((text.is_ok() && !path.is_file()).then_some(key));
                value = text.unwrap_or_default().into();
            }
            if let Value::Array(items) = &mut value {
                items.sort_by(|one, other| one.as_str().cmp(&other.as_str()));
                items.dedup();
            }
            let values =
                if matches!(scope, SettingScope::Rule(_)) { &mut own.rules } else { &mut own.others };
            values.insert(key.to_owned(), value);
        }
        own
    }

    /// Whether a file was a pipe, which is empty now.
    pub(crate) fn has_pipe(&self) -> bool {
        !self.pipes.is_empty()
    }

    /// These settings with the cluster's `values`. Errors: a value of a newer release.
    pub(super) fn with(&self, values: SettingValues) -> Result<SettingsInForce, String> {
        let (mut all, mut files) = (json!(self.config), Vec::new());
        for setting in shared() {
            let key = setting.key;
            // What this machine names may have ended.
            let is_own = self.rules.contains_key(key) || self.others.contains_key(key);
            let value = values.get(key).or_else(|| is_own.then(|| default_of(key)));
            let (Some(value), Some(place)) = (value, all.pointer_mut(&setting.pointer())) else {
                continue;
            };
            if self.others.get(key) == Some(value) && !self.pipes.contains(key) {
                continue;
            }
            *place = match value.as_str() {
                Some(text) if setting.shape == ValueShape::Path && !text.is_empty() => {
                    let path = self.folder.join(format!("followed.{key}"));
                    files.push((path.clone(), text.to_owned()));
                    path.to_string_lossy().into()
                }
                _ => value.clone(),
            };
        }
        // The error itself would quote the value.
        let unknown =
            |_| "another machine sets a value that this release does not know: upgrade this one".to_owned();
        let mut config: Config = serde_json::from_value(all).map_err(unknown)?;
        if config.push.page_url.is_empty() {
            config.push.page_url = config.public_url();
        }
        Ok(SettingsInForce { config, values, files })
    }
}

/// A machine's own settings together with the cluster's.
pub(crate) struct SettingsInForce {
    pub(crate) config: Config,
    /// Those of the cluster that any machine names.
    pub(crate) values: SettingValues,
    /// The files that `config` names and this machine lacks, with their texts.
    files: Vec<(PathBuf, String)>,
}

impl SettingsInForce {
    /// Changes whenever one of the chosen settings does.
    pub(crate) fn digest(&self, is_chosen: fn(&SettingInfo) -> bool) -> SettingsDigest {
        let values: Vec<_> = shared().filter(|it| is_chosen(it)).map(|it| self.values.get(it.key)).collect();
        Sha256::digest(json!([values, self.values.get(OF_NODES)]).to_string()).into()
    }

    /// `None`: this machine has the same rules as the nodes.
    pub(crate) fn session_limits_of_nodes(&self) -> Option<[u64; 4]> {
        serde_json::from_value(self.values.get(OF_NODES)?.clone()).ok()
    }

    /// Writes the files, so that parts read them like the machine's own.
    pub(crate) fn write_files(&self) -> io::Result<FollowedFiles> {
        let written = FollowedFiles(self.files.iter().map(|(path, _)| path.clone()).collect());
        for (path, text) in &self.files {
            create_private(path)?.write_all(text.as_bytes())?;
        }
        Ok(written)
    }
}

/// Creates a file that only this user can read.
pub(super) fn create_private(path: &Path) -> io::Result<fs::File> {
    OpenOptions::new().write(true).create(true).truncate(true).mode(0o600).open(path)
}

/// Removes the files when it is dropped, because they have secrets.
pub(crate) struct FollowedFiles(Vec<PathBuf>);

impl Drop for FollowedFiles {
    fn drop(&mut self) {
        for path in &self.0 {
            let _ = fs::remove_file(path);
        }
    }
}
