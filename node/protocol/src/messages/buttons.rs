//! Buttons below a message of a bot or a server, and presses on them.

use std::collections::BTreeSet;

use madang_model::id::{Cid, RoomId};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::fields::{Check, check_line};

const BUTTONS_MAX: usize = 10;
const ID_BYTES_MAX: usize = 64;
const LABEL_CHARS_MAX: usize = 80;

/// A button below a message.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Button {
    /// The id that a press refers to: 1 to 64 bytes, unique in the message.
    pub id: String,
    /// The text on the button: one line of up to 80 characters.
    #[schema(min_length = 1, max_length = 80)]
    pub label: String,
    /// How it is highlighted. Absent for a plain button.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub style: Option<ButtonStyle>,
    /// Whether its first press removes it, for everybody.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub once: bool,
}

/// How a button is highlighted: `primary` for the usual choice, `danger` for an action that is hard to undo.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum ButtonStyle {
    /// It is the usual choice.
    Primary,
    /// What it does is hard to undo.
    Danger,
}

/// Checks the buttons of one message.
///
/// # Errors
/// What is wrong, with the name of the field.
pub fn check_buttons(buttons: &[Button]) -> Result<(), String> {
    if buttons.len() > BUTTONS_MAX {
        return Err(format!("field `buttons`: a message has up to {BUTTONS_MAX}"));
    }
    let mut ids = BTreeSet::new();
    for (index, button) in buttons.iter().enumerate() {
        check_id(&format!("buttons[{index}].id"), &button.id)?;
        if !ids.insert(&button.id) {
            return Err(format!("field `buttons[{index}].id`: another button has the same"));
        }
        check_line(&format!("buttons[{index}].label"), &button.label, LABEL_CHARS_MAX)?;
    }
    Ok(())
}

fn check_id(field: &str, id: &str) -> Result<(), String> {
    match id.len() {
        1..=ID_BYTES_MAX => Ok(()),
        _ => Err(format!("field `{field}`: 1 to {ID_BYTES_MAX} bytes are wanted")),
    }
}

/// Presses a button.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct PressButton {
    /// The room.
    #[schema(value_type = String)]
    pub room: RoomId,
    /// The seq of the message.
    pub seq: u64,
    /// The client's own id for this press, unique as for `send`.
    #[schema(value_type = String, min_length = 1, max_length = 64)]
    pub cid: Cid,
    /// The id of the button.
    pub button: String,
}

impl Check for PressButton {
    fn check(&self) -> Result<(), String> {
        check_id("button", &self.button)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn buttons_are_few_and_each_has_its_own_id_and_a_line_to_read() {
        let button =
            |id: &str, label: &str| Button { id: id.into(), label: label.into(), style: None, once: false };
        let many = |number: usize| (0..number).map(|id| button(&id.to_string(), "Yes")).collect::<Vec<_>>();
        assert_eq!(check_buttons(&many(10)), Ok(()));
        assert_eq!(check_buttons(&[button(&"i".repeat(64), &"네".repeat(80))]), Ok(()));
        for (buttons, named) in [
            (many(11), "up to 10"),
            (vec![button("a", "Yes"), button("a", "No")], "`buttons[1].id`: another"),
            (vec![button("", "Yes")], "`buttons[0].id`"),
            (vec![button(&"i".repeat(65), "Yes")], "`buttons[0].id`"),
            (vec![button("a", " ")], "`buttons[0].label`"),
            (vec![button("a", "two\nlines")], "`buttons[0].label`"),
            (vec![button("a", &"네".repeat(81))], "`buttons[0].label`"),
        ] {
            let error = check_buttons(&buttons).unwrap_err();
            assert!(error.contains(named), "{error}");
        }
    }
}
