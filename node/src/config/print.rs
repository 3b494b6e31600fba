//! Prints a complete, commented `madang.toml` from the tables of settings: first the common ones, then the advanced ones.
//!
//! Both parts have settings of one section, and TOML allows each `[section]` header only once. So every setting is written
//! with its full name, as a dotted key.

use std::fmt::Write;

use serde_json::Value;

use super::load::Loaded;
use super::section::Config;
use super::setting::{Applies, OF_COMMUNITY, Prominence, SettingInfo, SettingScope, ValueShape};

/// The maximum line width of comments.
const WIDTH: usize = 100;
/// The origin of a value that no layer names.
const DEFAULT_ORIGIN: &str = "default";

/// The parts of the file, with their headings.
const PARTS: [(Prominence, &str); 2] = [
    (Prominence::Common, "COMMON SETTINGS"),
    (Prominence::Advanced, "ADVANCED SETTINGS: their defaults suit nearly everybody"),
];

/// The file with all defaults.
pub fn defaults_toml() -> String {
    let defaults = Config::default();
    toml(&defaults, &|_| None)
}

/// The file with the values in force, each with its origin.
pub fn loaded_toml(loaded: &Loaded) -> String {
    toml(&loaded.config, &|setting| {
        Some(loaded.origins.get(setting.key).map_or_else(|| DEFAULT_ORIGIN.to_owned(), ToString::to_string))
    })
}

fn toml(config: &Config, origin: &dyn Fn(&SettingInfo) -> Option<String>) -> String {
    let mut out = String::from(
        "# madang.toml: all settings with their meanings and defaults. The common ones come first.\n\
         # `http.listen = …` before the first [section] of a file is the same as `listen = …` under [http].\n\
         # Environment variables override this file (MADANG_HTTP__LISTEN for http.listen; an empty one\n\
         # counts as not set), and flags override both (--http-listen). In both, write a list as a,b\n\
         # or as [\"a\", \"b\"]. `madang config check` checks a file, and the files that it refers to.\n\
         # A setting marked \"reload\" takes effect on SIGHUP, one marked \"restart\" at the next start.\n\
         # One marked \"machine\" is each machine's own. In one marked \"cluster\" or \"rule\", a machine that\n\
         # sets no value follows the nodes that do. Of a \"rule\", the strictest value holds everywhere.\n",
    );
    let values = serde_json::to_value(config).unwrap_or_default();
    let defaults = serde_json::to_value(Config::default()).unwrap_or_default();
    for (prominence, heading) in PARTS {
        let rule = "=".repeat(WIDTH - 2);
        let _ = writeln!(out, "\n# {rule}\n# {heading}\n# {rule}");
        for section in Config::SECTIONS {
            let mut settings =
                section.settings.iter().filter(|setting| setting.prominence == prominence).peekable();
            if settings.peek().is_some() {
                let _ = writeln!(out, "\n# --- {} ---", section.name);
                comment(&mut out, section.doc);
            }
            for setting in settings {
                let pointer = setting.pointer();
                let value = values.pointer(&pointer).unwrap_or(&Value::Null);
                let default = defaults.pointer(&pointer).unwrap_or(&Value::Null);
                out.push('\n');
                comment(&mut out, setting.doc);
                let _ = writeln!(out, "# {}", facts(setting, default));
                let origin = origin(setting);
                if OF_COMMUNITY.contains(&setting.key) {
                    comment(&mut out, &["Admins can change it on the staff page, unless you set it."]);
                }
                // A copy of this text must not name for the cluster what nobody has chosen.
                let is_left_open = match origin.as_deref() {
                    None => setting.scope != SettingScope::Machine,
                    Some(origin) => origin == DEFAULT_ORIGIN && OF_COMMUNITY.contains(&setting.key),
                };
                if is_left_open {
                    out.push_str("# ");
                }
                line(&mut out, setting, value, origin);
            }
        }
    }
    out
}

/// Writes one setting. A secret that is set is replaced by a comment that says so, so the file can still be
/// loaded.
fn line(out: &mut String, setting: &SettingInfo, value: &Value, origin: Option<String>) {
    let is_hidden =
        setting.shape == ValueShape::Secret && value.as_str().is_some_and(|text| !text.is_empty());
    if is_hidden {
        let _ = writeln!(out, "# {} is set, not shown # {}", setting.key, origin.unwrap_or_default());
        return;
    }
    let _ = write!(out, "{} = {}", setting.key, literal(value));
    if let Some(origin) = origin {
        let _ = write!(out, " # {origin}");
    }
    out.push('\n');
}

/// Joins the lines of a description and wraps them again as a comment.
fn comment(out: &mut String, doc: &[&str]) {
    let text = doc.iter().map(|line| line.trim()).collect::<Vec<_>>().join(" ");
    let mut line = String::from("#");
    for word in text.split_whitespace() {
        if line.chars().count() + 1 + word.chars().count() > WIDTH {
            out.push_str(&line);
            out.push('\n');
            line = String::from("#");
        }
        line.push(' ');
        line.push_str(word);
    }
    out.push_str(&line);
    out.push('\n');
}

/// Unit, range and default of a setting, and when changes take effect.
fn facts(setting: &SettingInfo, default: &Value) -> String {
    let shape = match setting.shape {
        ValueShape::Text(what) => what.to_owned(),
        ValueShape::Host => "host".to_owned(),
        ValueShape::Url => "URL".to_owned(),
        ValueShape::Mailbox => "mail address".to_owned(),
        ValueShape::Path => "path".to_owned(),
        ValueShape::Address { .. } => "address:port".to_owned(),
        ValueShape::Word(words) => words.join(" or "),
        ValueShape::Secret => "text, never printed".to_owned(),
        ValueShape::Flag => "true or false".to_owned(),
        ValueShape::List(what) => format!("list of {what}"),
        ValueShape::Number { unit, min, max } => format!("{unit}, {min} to {max}"),
    };
    let applies = match setting.applies {
        Applies::Restart => "restart",
        Applies::Reload => "reload",
    };
    let scope = match setting.scope {
        SettingScope::Machine => "machine".to_owned(),
        SettingScope::Cluster => "cluster".to_owned(),
        SettingScope::With(key) => format!("cluster, with {key}"),
        SettingScope::Rule(_) => "rule".to_owned(),
    };
    format!("({shape}; default {}; {applies}; {scope})", literal(default))
}

/// A value as TOML. Settings only hold texts, numbers, flags and lists of them. Their JSON form is valid TOML,
/// except that TOML needs DEL escaped.
fn literal(value: &Value) -> String {
    value.to_string().replace('\u{7f}', "\\u007f")
}
