//! Votes in polls, and the end of a poll. A vote reads and writes a fixed number of rows, however many have voted.
//!
//! Deliberately absent: an event when the time of a poll is over, and anything that a vote does to the voter's row. A
//! read marker that moved would give the voter of a secret poll away.

use madang_model::StorageError;
use madang_model::id::RoomId;
use madang_model::row::table::TableKey;
use madang_model::row::{
    AnnotationsRow, Ballot, ChosenAnswers, Content, EventBody, Poll, PollChoice, PollTally, SweepRow,
    VoteRow, table,
};

use super::message::LoggedMessage;
use super::rights::RoomAction;
use super::{MemberContext, message};
use crate::command::{Refusal, Reply};
use crate::command_scope::{CommandScope, CommandStop};
use crate::event::ShardEvent;

/// Sets the user's whole choice. A repeat changes nothing, and succeeds also after the end.
///
/// It needs no right to send, so that a room in which only moderators speak can be asked.
pub(super) fn vote(
    scope: &mut CommandScope<'_, '_>,
    mut context: MemberContext<'_>,
    target: u64,
    answers: &ChosenAnswers,
) -> Result<Reply, CommandStop> {
    context.joined()?;
    let asked = message::find_alive(scope, context.room, target)?;
    let poll = poll_of(&asked)?;
    check_choice(poll, answers)?;
    let key = (context.room, target, context.user);
    let before = scope.rows.load(table::VOTE, key)?.map(|row| row.answers).unwrap_or_default();
    if before == *answers {
        return Ok(message::unchanged(&context));
    }
    context.live()?;
    // A vote can be taken back like a reaction: also by a muted member, and in a frozen room.
    if !answers.is_empty() {
        context.not_muted()?;
        context.not_frozen()?;
    }
    let mut overlay = message::annotations(scope, context.room, target)?;
    let tally = running(&mut overlay, poll, asked.at_ms, context.now_ms).ok_or(Refusal::PollEnded)?;
    recount(tally, &before, answers);
    let (counts, voters) = (tally.counts.clone(), tally.voters);
    if answers.is_empty() {
        scope.rows.remove(table::VOTE, key);
    } else {
        scope.rows.save(table::VOTE, key, &VoteRow { answers: answers.clone() })?;
    }
    let (shown_as, answers) = match poll.ballot {
        Ballot::Open => (context.user, Some(answers.clone())),
        Ballot::Secret => (&asked.user, None),
    };
    let changes = vec![message::save_annotations(scope, context.room, target, overlay, None)?];
    let body = EventBody::Voted { target, answers, counts, voters };
    scope.log_changing(context.room, &mut context.room_row, shown_as, body, changes)?;
    Ok(message::logged(&context))
}

/// Ends a poll for good. Who asked may, and moderators. Ending one that has ended succeeds.
pub(super) fn end(
    scope: &mut CommandScope<'_, '_>,
    mut context: MemberContext<'_>,
    target: u64,
) -> Result<Reply, CommandStop> {
    context.joined()?;
    let asked = message::find_alive(scope, context.room, target)?;
    let poll = poll_of(&asked)?;
    if asked.user != *context.user {
        context.may(RoomAction::Moderate)?;
    }
    let mut overlay = message::annotations(scope, context.room, target)?;
    let Some(tally) = running(&mut overlay, poll, asked.at_ms, context.now_ms) else {
        return Ok(message::unchanged(&context));
    };
    context.live()?;
    tally.ended_ms = Some(context.now_ms);
    let changes = vec![message::save_annotations(scope, context.room, target, overlay, None)?];
    scope.log_changing(
        context.room,
        &mut context.room_row,
        context.user,
        EventBody::PollEnded { target },
        changes,
    )?;
    Ok(message::logged(&context))
}

/// Has the votes of a message removed that is deleted or has expired. They may be many, so the sweeper does it.
pub(super) fn forget(
    scope: &mut CommandScope<'_, '_>,
    room: &RoomId,
    seq: u64,
    overlay: &AnnotationsRow,
) -> Result<(), StorageError> {
    if overlay.poll.as_ref().is_some_and(|tally| tally.voters > 0) {
        scope.rows.save(table::SWEEP, &(room, seq).key_prefix(), &SweepRow { since_ms: scope.at_ms })?;
        scope.tell(ShardEvent::Sweep);
    }
    Ok(())
}

fn poll_of(message: &LoggedMessage) -> Result<&Poll, Refusal> {
    match &message.extra.content {
        Content::Poll(poll) => Ok(poll),
        _ => Err(Refusal::NoPoll),
    }
}

fn check_choice(poll: &Poll, answers: &ChosenAnswers) -> Result<(), Refusal> {
    if answers.last().is_some_and(|last| usize::from(*last) >= poll.answers.len()) {
        return Err(Refusal::NoAnswer { answers: poll.answers.len() as u64 });
    }
    if poll.choice == PollChoice::One && answers.len() > 1 { Err(Refusal::OneAnswer) } else { Ok(()) }
}

/// The result so far of a poll that was sent at `at_ms`; `None`: it has ended.
fn running<'a>(
    overlay: &'a mut AnnotationsRow,
    poll: &Poll,
    at_ms: u64,
    now_ms: u64,
) -> Option<&'a mut PollTally> {
    let tally = overlay
        .poll
        .get_or_insert_with(|| PollTally { counts: vec![0; poll.answers.len()], ..PollTally::default() });
    let is_over = poll.ends_ms(at_ms).is_some_and(|ends_ms| ends_ms <= now_ms);
    (tally.ended_ms.is_none() && !is_over).then_some(tally)
}

fn recount(tally: &mut PollTally, before: &ChosenAnswers, after: &ChosenAnswers) {
    let moved = |count: u64, was: bool, is: bool| (count + u64::from(is)).saturating_sub(u64::from(was));
    for (answer, count) in (0..=u8::MAX).zip(&mut tally.counts) {
        *count = moved(*count, before.contains(&answer), after.contains(&answer));
    }
    tally.voters = moved(tally.voters, !before.is_empty(), !after.is_empty());
}
