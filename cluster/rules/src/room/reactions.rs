//! Reactions to messages.

use madang_model::StorageError;
use madang_model::id::{Emoji, RoomId, UserId};
use madang_model::row::{AnnotationsRow, EventBody, Feature, ReactionCount, ReactionRow, Switch, table};

use super::{MemberContext, message};
use crate::command::{Refusal, Reply};
use crate::command_scope::{CommandScope, CommandStop};

/// The most different emojis on one message.
pub const REACTION_KINDS_MAX: usize = 20;

/// Adds or removes a reaction. Repeats change nothing.
pub(super) fn react(
    scope: &mut CommandScope<'_, '_>,
    mut context: MemberContext<'_>,
    target: u64,
    emoji: &Emoji,
    to: Switch,
) -> Result<Reply, CommandStop> {
    context.joined()?;
    // Removing a reaction is always allowed, like deleting a message.
    if to == Switch::On {
        context.may_take_part()?;
        context.has(Feature::Reactions)?;
    }
    message::find_alive(scope, context.room, target)?;
    set(scope, &mut context, target, emoji, to)
}

/// Adds or removes a reaction to a message that exists, whoever asks.
pub(super) fn set(
    scope: &mut CommandScope<'_, '_>,
    context: &mut MemberContext<'_>,
    target: u64,
    emoji: &Emoji,
    to: Switch,
) -> Result<Reply, CommandStop> {
    let my_key = (context.room, context.user, target);
    let mut mine = scope.rows.load(table::MY_REACTIONS, my_key)?.unwrap_or_default();
    let mut overlay = message::annotations(scope, context.room, target)?;
    let count = match (to, mine.emojis.contains(emoji)) {
        (Switch::On, true) | (Switch::Off, false) => return Ok(message::unchanged(context)),
        (Switch::On, false) => one_more(&mut overlay, emoji)?,
        (Switch::Off, true) => one_less(&mut overlay, emoji),
    };
    let key = (context.room, target, emoji, context.user);
    match to {
        Switch::On => {
            let at_ms = scope.time(&context.room_row);
            scope.rows.save(table::REACTION, key, &ReactionRow { at_ms })?;
            mine.emojis.push(emoji.clone());
        }
        Switch::Off => {
            scope.rows.remove(table::REACTION, key);
            mine.emojis.retain(|known| known != emoji);
        }
    }
    if mine.emojis.is_empty() {
        scope.rows.remove(table::MY_REACTIONS, my_key);
    } else {
        scope.rows.save(table::MY_REACTIONS, my_key, &mine)?;
    }
    let room: &RoomId = context.room;
    let changes = vec![message::save_annotations(scope, room, target, overlay, None)?];
    let body = EventBody::Reacted { target, emoji: emoji.clone(), to, count };
    scope.log_changing(room, &mut context.room_row, context.user, body, changes)?;
    Ok(message::logged(context))
}

/// Gives the message that was logged last the reactions that it had in another program. They have no events, so they
/// notify nobody. What does not fit is left out.
pub(super) fn import(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    (target, at_ms): (u64, u64),
    reactions: &[(Emoji, UserId)],
) -> Result<(), StorageError> {
    let mut overlay = AnnotationsRow::default();
    for (emoji, user) in reactions {
        let my_key = (room, user, target);
        let mut mine = scope.rows.load(table::MY_REACTIONS, my_key)?.unwrap_or_default();
        if mine.emojis.contains(emoji) || one_more(&mut overlay, emoji).is_err() {
            continue;
        }
        if mine.emojis.is_empty() {
            overlay.imported_reactors.push(user.clone());
        }
        mine.emojis.push(emoji.clone());
        scope.rows.save(table::MY_REACTIONS, my_key, &mine)?;
        scope.rows.save(table::REACTION, (room, target, emoji, user), &ReactionRow { at_ms })?;
    }
    if !overlay.is_empty() {
        let saved = message::save_annotations(scope, room, target, overlay, None)?;
        scope.annotate_last_event(saved.overlay);
    }
    Ok(())
}

/// Removes all reactions of these users to a message that is gone.
pub(super) fn forget_all(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    users: &[UserId],
    target: u64,
) -> Result<(), StorageError> {
    for user in users {
        let mine = scope.rows.load(table::MY_REACTIONS, (room, user, target))?;
        for emoji in mine.unwrap_or_default().emojis {
            forget(scope, room, user, target, &emoji)?;
        }
    }
    Ok(())
}

/// Removes a user's reaction to a message that is gone.
pub(super) fn forget(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    user: &UserId,
    target: u64,
    emoji: &Emoji,
) -> Result<(), StorageError> {
    let my_key = (room, user, target);
    let Some(mut mine) = scope.rows.load(table::MY_REACTIONS, my_key)? else {
        return Ok(());
    };
    scope.rows.remove(table::REACTION, (room, target, emoji, user));
    mine.emojis.retain(|known| known != emoji);
    if mine.emojis.is_empty() {
        scope.rows.remove(table::MY_REACTIONS, my_key);
        return Ok(());
    }
    scope.rows.save(table::MY_REACTIONS, my_key, &mine)
}

fn one_more(overlay: &mut AnnotationsRow, emoji: &Emoji) -> Result<u64, Refusal> {
    if let Some(known) = overlay.reactions.iter_mut().find(|known| known.emoji == *emoji) {
        known.count += 1;
        return Ok(known.count);
    }
    if overlay.reactions.len() >= REACTION_KINDS_MAX {
        let what = "different reactions to this message".to_owned();
        return Err(Refusal::TooMany { what, max: REACTION_KINDS_MAX as u64 });
    }
    overlay.reactions.push(ReactionCount { emoji: emoji.clone(), count: 1 });
    Ok(1)
}

pub(super) fn one_less(overlay: &mut AnnotationsRow, emoji: &Emoji) -> u64 {
    let known = overlay.reactions.iter_mut().find(|known| known.emoji == *emoji);
    let left = known.map_or(0, |known| {
        known.count = known.count.saturating_sub(1);
        known.count
    });
    overlay.reactions.retain(|known| known.count > 0);
    left
}
