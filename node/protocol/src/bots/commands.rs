//! The `/commands` that a bot names, so that clients can offer them. A command is sent as an ordinary message.

use std::collections::BTreeSet;

use madang_model::id::UserId;
use madang_text::unicode;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::fields::{Check, check_line};

const COMMANDS_MAX: usize = 50;
const NAME_CHARS_MAX: usize = 32;
const HELP_CHARS_MAX: usize = 100;

/// The commands of the calling bot.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct OwnCommands {
    /// The bot's commands, up to 50.
    #[schema(max_items = 50)]
    pub commands: Vec<OwnCommand>,
}

/// A command of the calling bot.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct OwnCommand {
    /// The name after the slash: 1 to 32 characters of `a-z 0-9 _ -`, or letters of other scripts.
    #[schema(min_length = 1, max_length = 32)]
    pub name: String,
    /// What the command does: one line of up to 100 characters.
    #[schema(min_length = 1, max_length = 100)]
    pub description: String,
    /// Its arguments, such as `<city>`: one line of up to 100 characters.
    #[serde(
        default,
        deserialize_with = "crate::json::unless_empty",
        skip_serializing_if = "Option::is_none"
    )]
    #[schema(max_length = 100)]
    pub usage: Option<String>,
}

/// The commands of a room's bots.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
#[schema(as = RoomCommands)]
pub struct OfferedCommands {
    /// The commands, bot by bot.
    pub commands: Vec<OfferedCommand>,
    /// Present and true if the list may be incomplete, because it does not fit into the response or a shard cannot be
    /// read.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub more: bool,
}

/// A command of a bot in a room.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct OfferedCommand {
    /// The bot.
    #[schema(value_type = String)]
    pub bot: UserId,
    /// The name after the slash.
    pub name: String,
    /// What it does.
    pub description: String,
    /// Its arguments.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub usage: Option<String>,
}

impl Check for OwnCommands {
    fn check(&self) -> Result<(), String> {
        if self.commands.len() > COMMANDS_MAX {
            return Err(format!("field `commands`: a bot has up to {COMMANDS_MAX}"));
        }
        let mut names = BTreeSet::new();
        for (index, OwnCommand { name, description, usage }) in self.commands.iter().enumerate() {
            let field = |part: &str| format!("commands[{index}].{part}");
            if !is_name(name) {
                return Err(format!(
                    "field `{}`: 1 to {NAME_CHARS_MAX} of `a-z 0-9 _ -` or letters of other scripts, without the slash",
                    field("name")
                ));
            }
            if !names.insert(name) {
                return Err(format!("field `{}`: another command has the same", field("name")));
            }
            check_line(&field("description"), description, HELP_CHARS_MAX)?;
            usage.as_ref().map_or(Ok(()), |usage| check_line(&field("usage"), usage, HELP_CHARS_MAX))?;
        }
        Ok(())
    }
}

fn is_name(name: &str) -> bool {
    let fits = |c: char| match c {
        'a'..='z' | '0'..='9' | '_' | '-' => true,
        _ => !c.is_ascii() && (c.is_alphabetic() || unicode::is_mark(c)),
    };
    name.chars().count() <= NAME_CHARS_MAX && unicode::is_visible(name) && name.chars().all(fits)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn commands_have_different_names_that_can_be_typed() {
        let check = |names: &[&str]| {
            let command =
                |name: &&str| OwnCommand { name: (*name).into(), description: "Does it".into(), usage: None };
            OwnCommands { commands: names.iter().map(command).collect() }.check()
        };
        assert_eq!(check(&["weather", "re-open_2", "날씨", "मौसम"]), Ok(()));
        for wrong in ["", "/weather", "Weather", "two words", "\u{3164}", "a".repeat(33).as_str()] {
            assert!(check(&[wrong]).unwrap_err().contains("`commands[0].name`"), "{wrong}");
        }
        assert!(check(&["a", "a"]).unwrap_err().contains("another command"));
        assert!(check(&["a"; 51]).unwrap_err().contains("up to 50"));
    }
}
