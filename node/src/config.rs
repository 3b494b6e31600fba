//! The settings of a node: meaning, unit, default and limits of each.
//!
//! There are three layers, and later ones win: the TOML file, the environment (`MADANG_HTTP__LISTEN`), and
//! flags (`--http-listen`). The tables in [`section`] are the single source for defaults, range checks, `madang
//! config print` and `docs/madang.toml`. Read [`section`] first, then [`load`] (with `file`, `variable`
//! and `value`), [`mod@check`] and [`mod@print`].

pub(crate) mod address;
mod check;
mod choice;
pub mod error;
mod exposure;
mod file;
#[doc(hidden)]
pub mod fuzz;
mod live;
mod load;
pub(crate) mod path;
mod print;
mod public_url;
mod secret;
mod section;
mod setting;
mod unknown;
mod value;
mod variable;
mod warnings;
mod word_list;

pub(crate) use check::UsedSettings;
pub use check::check;
pub use choice::{HookDown, LinkRule, LogFormat, MailSecurity, SignUpRule};
pub use error::{ConfigError, Origin};
pub(crate) use exposure::check_private;
pub use live::{LiveConfig, LiveSource};
pub use load::{Flag, Layers, Loaded};
pub use print::{defaults_toml, loaded_toml};
pub use secret::SecretText;
pub use section::{
    Auth, Config, Drain, Files, GatewaySettings, Http, Jwt, Limits, Log, MailSettings, Node, Openid, Peer,
    ProductSettings, PushSettings, Raft, Rooms, Safety, Session, Storage, Traces, Webhooks,
};
pub use setting::{Applies, Prominence, Section, SettingInfo, SettingScope, Strictest, ValueShape};
pub use unknown::{UnknownKeys, unknown_flag};
pub use warnings::{automatic_despite, setting_warnings, unusable_settings, unused_shards};

#[cfg(test)]
mod tests;
