use proptest::prelude::*;

use super::machine::{AbsenceKind, HomeView, PresenceEffect, PresenceMachine};
use crate::session::views::{Attention, Availability};

const ACTIVE: HomeView = HomeView::Here(Attention::Active);
const AWAY: HomeView = HomeView::Here(Attention::Away);

fn is_gone(entry: &PresenceMachine) -> bool {
    entry.is_at_rest() && entry.state() == Availability::Offline
}

#[test]
fn who_comes_looks_away_and_goes_is_announced_each_time() {
    let mut entry = PresenceMachine::new(Availability::Offline, None);
    assert_eq!(entry.check(ACTIVE, AbsenceKind::Fresh, 10), Some(PresenceEffect::Announce));
    assert_eq!(entry.check(ACTIVE, AbsenceKind::Fresh, 11), None);
    assert_eq!(entry.check(AWAY, AbsenceKind::Fresh, 20), Some(PresenceEffect::Announce));
    assert_eq!((entry.state(), entry.last_active_ms()), (Availability::Idle, Some(20)));
    assert_eq!(entry.check(HomeView::Nowhere, AbsenceKind::Fresh, 30), Some(PresenceEffect::Wait(1)));
    assert_eq!(entry.state(), Availability::Idle, "for the grace period");
    assert_eq!(entry.grace_over(1), Some(PresenceEffect::Announce));
    assert_eq!((entry.state(), entry.last_active_ms()), (Availability::Offline, Some(20)));
    assert!(is_gone(&entry));
}

#[test]
fn a_short_absence_is_none_and_an_old_wait_ends_nothing() {
    let mut entry = PresenceMachine::new(Availability::Online, None);
    assert_eq!(entry.check(HomeView::Nowhere, AbsenceKind::Fresh, 1), Some(PresenceEffect::Wait(1)));
    assert_eq!(entry.check(HomeView::Nowhere, AbsenceKind::Fresh, 2), None);
    assert_eq!(entry.check(ACTIVE, AbsenceKind::Fresh, 3), None);
    assert_eq!(entry.check(HomeView::Nowhere, AbsenceKind::Fresh, 4), Some(PresenceEffect::Wait(2)));
    assert_eq!(entry.grace_over(1), None);
    assert_eq!(
        entry.check(AWAY, AbsenceKind::Fresh, 5),
        Some(PresenceEffect::Announce),
        "back on another device"
    );
    assert_eq!(entry.grace_over(2), None);
    assert_eq!(entry.state(), Availability::Idle);
}

#[test]
fn whose_node_has_died_has_had_the_grace_period_already() {
    let mut entry = PresenceMachine::new(Availability::Online, None);
    assert_eq!(entry.check(HomeView::Nowhere, AbsenceKind::Over, 9), Some(PresenceEffect::Announce));
    assert!(is_gone(&entry));
    let mut entry = PresenceMachine::new(Availability::Offline, None);
    assert_eq!(entry.check(HomeView::Nowhere, AbsenceKind::Over, 9), None);
}

#[test]
fn an_entry_rests_whenever_no_absence_is_waited_for_and_another_goes_on_from_what_was_announced() {
    let mut entry = PresenceMachine::new(Availability::Offline, None);
    entry.check(ACTIVE, AbsenceKind::Fresh, 10);
    entry.check(AWAY, AbsenceKind::Fresh, 20);
    assert!(entry.is_at_rest());
    let mut next = PresenceMachine::new(entry.state(), entry.last_active_ms());
    assert_eq!(next.check(AWAY, AbsenceKind::Fresh, 25), None);
    assert_eq!(next.check(HomeView::Nowhere, AbsenceKind::Fresh, 30), Some(PresenceEffect::Wait(1)));
    assert!(!next.is_at_rest());
    assert_eq!(next.grace_over(1), Some(PresenceEffect::Announce));
    assert_eq!((next.state(), next.last_active_ms()), (Availability::Offline, Some(20)));
}

fn step() -> impl Strategy<Value = (HomeView, AbsenceKind, bool)> {
    let seen = prop_oneof![Just(ACTIVE), Just(AWAY), Just(HomeView::Nowhere)];
    let absence = prop_oneof![9 => Just(AbsenceKind::Fresh), 1 => Just(AbsenceKind::Over)];
    (seen, absence, any::<bool>())
}

proptest! {
    /// For any sequence of changes, the last announcement is the current state, and nothing is announced
    /// twice in a row.
    #[test]
    fn what_was_announced_last_is_how_it_is(steps in prop::collection::vec(step(), 0..60)) {
        let (mut entry, mut announced, mut waits) = (PresenceMachine::new(Availability::Offline, None), Availability::Offline, Vec::new());
        for (seen, absence, waited) in steps {
            let mut effects = vec![entry.check(seen, absence, 0)];
            if waited {
                effects.extend(waits.drain(..).map(|wait| entry.grace_over(wait)));
            }
            for effect in effects.into_iter().flatten() {
                match effect {
                    PresenceEffect::Announce => {
                        prop_assert_ne!(announced, entry.state());
                        announced = entry.state();
                    }
                    PresenceEffect::Wait(wait) => waits.push(wait),
                }
            }
            prop_assert_eq!(announced, entry.state());
            if let HomeView::Here(attention) = seen {
                prop_assert_eq!(entry.state(), Availability::from(attention));
            }
        }
        entry.check(HomeView::Nowhere, AbsenceKind::Fresh, 0).into_iter().for_each(|effect| {
            if let PresenceEffect::Wait(wait) = effect { waits.push(wait); }
        });
        waits.into_iter().for_each(|wait| { entry.grace_over(wait); });
        prop_assert!(is_gone(&entry), "nobody stays who is nowhere");
    }
}
