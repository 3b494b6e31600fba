//! The handlers of buttons and of bots' commands, and buttons between the client API's types and those of the log.

use madang_model::row;
use madang_protocol::bots::commands::{OfferedCommand, OfferedCommands, OwnCommand, OwnCommands};
use madang_protocol::messages::Sent;
use madang_protocol::messages::buttons::{Button, ButtonStyle, PressButton};
use madang_protocol::rooms::InRoom;
use madang_service::service::caller::Caller;
use madang_service::service::{MessageAt, ServiceError};

use super::dispatch::Operations;
use super::responses;

pub(super) async fn press(
    operations: &Operations,
    caller: &Caller,
    ask: PressButton,
) -> Result<Sent, ServiceError> {
    let at = MessageAt { room: ask.room, seq: ask.seq };
    Ok(responses::sent(operations.service.press(caller, at, ask.cid, ask.button).await?))
}

pub(super) async fn set_commands(
    operations: &Operations,
    caller: &Caller,
    ask: OwnCommands,
) -> Result<OwnCommands, ServiceError> {
    let command = |OwnCommand { name, description, usage }| row::BotCommand { name, description, usage };
    operations.service.set_commands(caller, ask.commands.iter().cloned().map(command).collect()).await?;
    Ok(ask)
}

pub(super) async fn commands(
    operations: &Operations,
    caller: &Caller,
    ask: InRoom,
) -> Result<OfferedCommands, ServiceError> {
    let found = operations.service.commands(caller, ask.room).await?;
    let command = |(bot, row::BotCommand { name, description, usage })| OfferedCommand {
        bot,
        name,
        description,
        usage,
    };
    Ok(OfferedCommands { commands: found.commands.into_iter().map(command).collect(), more: found.is_cut })
}

pub(super) fn asked(buttons: Option<Vec<Button>>) -> Vec<row::Button> {
    let stored = |style| match style {
        ButtonStyle::Primary => row::ButtonStyle::Primary,
        ButtonStyle::Danger => row::ButtonStyle::Danger,
    };
    let button = |Button { id, label, style }| row::Button { id, label, style: style.map(stored) };
    buttons.into_iter().flatten().map(button).collect()
}

pub(super) fn shown(buttons: Vec<row::Button>) -> Vec<Button> {
    let named = |style| match style {
        row::ButtonStyle::Primary => ButtonStyle::Primary,
        row::ButtonStyle::Danger => ButtonStyle::Danger,
    };
    let button = |row::Button { id, label, style }| Button { id, label, style: style.map(named) };
    buttons.into_iter().map(button).collect()
}
