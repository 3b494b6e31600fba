//! Tells the heads that KakaoTalk has written from lines of people that only look like them.
//!
//! A head that is dropped here becomes text of the message above it, so none is dropped where no message is above. One
//! that may be either stays, but is not sure.

use std::collections::HashMap;

use jiff::SignedDuration;
use jiff::civil::{Date, DateTime};

use super::lines::{ChatLines, HeadKind, LineForm, LineHead};
use super::notice::{ChatNotice, NoticeKind};

/// Heads that fit into one message. KakaoTalk limits its length.
const PASTED_MAX: usize = 200;
/// So far a message may be behind the one above it.
const DELAY_MAX: SignedDuration = SignedDuration::from_mins(1);
/// So far clocks are set back in autumn.
const CLOCK_CHANGE_MAX: SignedDuration = SignedDuration::from_hours(1);

/// How many messages have each name.
type MessagesByName<'a> = HashMap<&'a str, usize>;

/// The heads that are KakaoTalk's, each with its date.
pub(super) fn without_typed<'a>(
    lines: &ChatLines<'a>,
    heads: Vec<LineHead<'a>>,
    form: Option<LineForm>,
) -> Vec<LineHead<'a>> {
    let heads = without_typed_days(lines, heads, form);
    let authors = authors(&heads);
    let (mut kept, mut latest) = (Vec::with_capacity(heads.len()), None);
    for day in heads.chunk_by(|_, next| !next.is_day()) {
        let mut day = without_pasted(without_typed_stamps(lines, day), &authors);
        if day.iter().find_map(LineHead::at).is_some_and(|first| Some(first) < latest) {
            day.iter_mut().for_each(|head| head.is_sure = false);
        }
        latest = day.iter().rev().find_map(LineHead::at).or(latest);
        kept.append(&mut day);
    }
    without_typed_notices(lines, &kept, form, &authors)
}

fn authors<'a>(heads: &[LineHead<'a>]) -> MessagesByName<'a> {
    let mut authors = MessagesByName::new();
    for head in heads {
        if let HeadKind::Message(name, _) = head.kind {
            *authors.entry(name).or_default() += 1;
        }
    }
    authors
}

fn is_message(head: &LineHead<'_>) -> bool {
    matches!(head.kind, HeadKind::Message(..))
}

/// Drops dates that are no days, and gives the other heads their day.
fn without_typed_days<'a>(
    lines: &ChatLines<'a>,
    heads: Vec<LineHead<'a>>,
    form: Option<LineForm>,
) -> Vec<LineHead<'a>> {
    let mut kept = Vec::with_capacity(heads.len());
    let (mut rule, mut is_open, mut is_sure) = (0, false, true);
    // The day that was named last, and the date of the last head with a time.
    let (mut today, mut last): (Option<Date>, Option<Date>) = (None, None);
    for (index, mut head) in heads.iter().copied().enumerate() {
        let later = heads.get(index + 1..).unwrap_or_default();
        if let HeadKind::Day(hyphens) = head.kind {
            let is_alone = lines.below(&head, later.first()).is_empty();
            let is_day = match form {
                // A phone names a day above its first message.
                Some(LineForm::Dated) => {
                    let fits = || match later.iter().find(|next| next.date.is_some()) {
                        Some(next) if !next.is_day() => next.date == head.date,
                        // Somebody has taken all messages of the day out.
                        next => {
                            head.date > last
                                && next.is_none_or(|next| next.date > head.date)
                                && lines.has_empty_line_above(&head)
                        }
                    };
                    !is_open || (is_alone && head.date != last && fits())
                }
                _ if last.is_none() => true,
                // All days of a file have as many hyphens.
                _ if hyphens != rule => false,
                _ if is_open && head.date < today => {
                    let next =
                        later.iter().find(|next| matches!(next.kind, HeadKind::Day(its) if its == hyphens));
                    let is_pasted = next.is_none_or(|next| next.date >= today);
                    // Where the pasted lines end is not known.
                    is_sure &= !(is_pasted && is_alone);
                    !is_pasted && (is_alone || hyphens > 0)
                }
                _ => !is_open || is_alone || hyphens > 0,
            };
            if !is_day {
                continue;
            }
            (today, rule, is_open, is_sure) = (head.date, hyphens, false, true);
        } else if is_open && head.date.is_some() && head.date < today {
            // KakaoTalk would have named that day.
            continue;
        }
        head.date = head.date.or(today);
        head.is_sure = is_sure;
        last = head.time.and(head.date).or(last);
        is_open |= is_message(&head);
        kept.push(head);
    }
    kept
}

/// Drops from the heads of a day those with a time but neither a name nor known words, unless they are one line and
/// their time fits: `2025. 4. 12. 9:00, at the north gate`.
fn without_typed_stamps<'a>(lines: &ChatLines<'a>, day: &[LineHead<'a>]) -> Vec<LineHead<'a>> {
    let (mut kept, mut before, mut is_open) = (Vec::with_capacity(day.len()), None::<DateTime>, false);
    for (index, head) in day.iter().enumerate() {
        if let (true, HeadKind::Notice(words), Some(at), Some(before)) =
            (is_open, head.kind, head.at(), before)
            && words.lines().next().and_then(ChatNotice::read).is_none()
        {
            let next = day.iter().skip(index + 1).find_map(LineHead::at);
            let fits = before <= at && next.map_or(at.date() == before.date(), |next| at <= next);
            if !fits
                || lines.text.get(head.start..head.end).is_some_and(|line| line.trim_end().contains('\n'))
            {
                continue;
            }
        }
        (before, is_open) = (head.at().or(before), is_open || is_message(head));
        kept.push(*head);
    }
    kept
}

/// Drops from the heads of a day those that were pasted, as far as the order of times shows it.
fn without_pasted<'a>(day: Vec<LineHead<'a>>, authors: &MessagesByName<'_>) -> Vec<LineHead<'a>> {
    // The earliest time from each head on.
    let mut earliest: Vec<DateTime> = Vec::with_capacity(day.len());
    for head in day.iter().rev() {
        let later = earliest.last().copied().unwrap_or(DateTime::MAX);
        earliest.push(head.at().map_or(later, |at| at.min(later)));
    }
    earliest.pop();
    let (mut kept, mut tangle) = (Vec::with_capacity(day.len()), Vec::new());
    let mut latest = DateTime::MIN;
    for head in day {
        latest = head.at().map_or(latest, |at| at.max(latest));
        tangle.push(head);
        // Nothing up to here is later than anything below.
        if latest <= earliest.pop().unwrap_or(DateTime::MAX) {
            if tangle.len() > 1 {
                untangle(&mut tangle, &kept, authors);
            }
            kept.append(&mut tangle);
        }
    }
    kept
}

/// Decides about heads among which time runs backwards, below those `above` of their day. Either the lines before that
/// point were pasted, or those behind it: those that can be, or else those of people who write nowhere else.
fn untangle(tangle: &mut Vec<LineHead<'_>>, above: &[LineHead<'_>], all: &MessagesByName<'_>) {
    let times: Vec<(usize, DateTime)> =
        tangle.iter().enumerate().filter_map(|(index, head)| Some((index, head.at()?))).collect();
    let steps = times.iter().zip(times.iter().skip(1));
    let mut back = steps.map(|((_, from), (index, to))| (*index, from.duration_since(*to)));
    let mut next_step_back = || back.find(|(_, by)| by.is_positive());
    let is_open = above.iter().rev().any(is_message);
    if let (Some((index, by)), None) = (next_step_back(), next_step_back())
        && by > DELAY_MAX
        && let Some((upper, lower)) = tangle.split_at_checked(index)
    {
        let may_be_upper = is_open && upper.len() <= PASTED_MAX;
        let may_be_lower = (is_open || upper.iter().any(is_message)) && lower.len() <= PASTED_MAX;
        let is_foreign = |heads| authors(heads).iter().all(|(name, count)| all.get(name) == Some(count));
        let pasted = match (may_be_upper && is_foreign(upper), may_be_lower && is_foreign(lower)) {
            (true, false) => Some(0..index),
            (false, true) => Some(index..tangle.len()),
            _ => (may_be_lower && !may_be_upper && by > CLOCK_CHANGE_MAX).then_some(index..tangle.len()),
        };
        if let Some(pasted) = pasted {
            tangle.drain(pasted);
            return;
        }
    }
    // The first message of a day is in no other.
    tangle.iter_mut().skip(usize::from(!is_open)).for_each(|head| head.is_sure = false);
}

/// Drops notices below a message if more text follows them, or if they have no time but should.
fn without_typed_notices<'a>(
    lines: &ChatLines<'a>,
    heads: &[LineHead<'a>],
    form: Option<LineForm>,
    authors: &MessagesByName<'_>,
) -> Vec<LineHead<'a>> {
    let mut kept = Vec::with_capacity(heads.len());
    // Backwards, each message or day with the notices below it.
    for run in heads.chunk_by(|_, next| matches!(next.kind, HeadKind::Notice(_))).rev() {
        let is_open = run.first().is_some_and(is_message);
        // On a phone, what has a time has ended the message.
        let first_stamped = run.iter().skip(1).find(|head| head.time.is_some()).map(|head| head.start);
        for mut head in run.iter().rev().copied() {
            if let (true, HeadKind::Notice(words)) = (is_open, head.kind) {
                if !lines.below(&head, kept.last()).is_empty() {
                    continue;
                }
                if let (None, Some(notice)) = (head.time, ChatNotice::read_all(words)) {
                    let needs_no_time = form == Some(LineForm::Brackets)
                        || notice.kind == NoticeKind::Deleted
                        || first_stamped.is_some_and(|start| start < head.start);
                    if !needs_no_time || (notice.is_everyday() && !authors.contains_key(notice.subject)) {
                        continue;
                    }
                    head.is_sure = false;
                }
            }
            kept.push(head);
        }
    }
    kept.reverse();
    kept
}
