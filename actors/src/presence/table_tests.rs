use madang_cluster::Leader;
use madang_model::id::UserId;

use super::table::{AcceptedHome, NotTheHome, PresenceTable};
use crate::session::views::{Availability, VisiblePresence};
use crate::tests::fake_cluster::user;

const OLD: AcceptedHome = AcceptedHome::There(1, 7);
const NEW: AcceptedHome = AcceptedHome::There(2, 8);

fn shown(state: Availability) -> VisiblePresence {
    VisiblePresence { state, ..VisiblePresence::default() }
}

fn publish(
    table: &mut PresenceTable,
    by: AcceptedHome,
    name: &str,
    state: Availability,
) -> Result<usize, NotTheHome> {
    table.publish(by, vec![(user(name), shown(state))]).map(|news| news.len())
}

fn names(users: Vec<(UserId, VisiblePresence)>) -> Vec<String> {
    users.into_iter().map(|(user, _)| user.to_string()).collect()
}

#[test]
fn only_what_is_new_is_news() {
    let mut table = PresenceTable::default();
    table.claim(1, 7, Leader::Node(1)).unwrap();
    assert_eq!(publish(&mut table, OLD, "jun", Availability::Online), Ok(1));
    assert_eq!(publish(&mut table, OLD, "jun", Availability::Online), Ok(0));
    assert_eq!(publish(&mut table, OLD, "jun", Availability::Idle), Ok(1));
    assert_eq!(publish(&mut table, OLD, "jun", Availability::Offline), Ok(1));
    assert_eq!(publish(&mut table, OLD, "jun", Availability::Offline), Ok(0));
    assert_eq!(table.shown(&user("jun")), None);
}

#[test]
fn a_new_home_takes_nobody_away_before_it_is_settled() {
    let mut table = PresenceTable::default();
    table.claim(1, 7, Leader::Node(1)).unwrap();
    for name in ["jun", "minji"] {
        publish(&mut table, OLD, name, Availability::Online).unwrap();
    }
    table.settled(OLD).unwrap();
    table.claim(2, 8, Leader::Node(2)).unwrap();
    assert_eq!(publish(&mut table, OLD, "jun", Availability::Offline), Err(NotTheHome));
    assert_eq!(publish(&mut table, NEW, "jun", Availability::Online), Ok(0), "that is known");
    assert_eq!(table.online_users().count(), 2);
    assert_eq!(table.settled(OLD), Err(NotTheHome));
    assert_eq!(names(table.settled(NEW).unwrap()), ["minji"]);
    assert_eq!(names(table.settled(NEW).unwrap()), Vec::<String>::new());
    assert!(table.shown(&user("jun")).is_some());
}

#[test]
fn one_that_was_cut_off_is_not_believed_beside_the_one_that_leads() {
    let mut table = PresenceTable::default();
    table.claim(1, 7, Leader::Unknown).unwrap();
    table.claim(2, 8, Leader::Unknown).unwrap();
    assert_eq!(table.claim(1, 7, Leader::Node(2)), Err(NotTheHome));
    assert_eq!(table.home(), NEW);
    assert_eq!(table.claim(1, 9, Leader::Here), Err(NotTheHome), "the home will be here");
    // This node does not know yet that the first one leads again, but the second cannot be reached.
    table.linked(&[1].into());
    assert_eq!(table.home(), AcceptedHome::Nowhere);
    table.claim(1, 9, Leader::Node(2)).unwrap();
}

#[test]
fn what_was_said_stays_while_there_is_no_home_and_while_it_is_here() {
    let mut table = PresenceTable::default();
    table.claim(1, 7, Leader::Node(1)).unwrap();
    assert!(!table.is_complete());
    publish(&mut table, OLD, "jun", Availability::Online).unwrap();
    assert_eq!(table.known(NEW), Err(NotTheHome));
    table.known(OLD).unwrap();
    table.linked(&[].into());
    assert!(table.is_complete() && table.shown(&user("jun")).is_some());
    table.lead(9);
    assert_eq!(names(table.settled(AcceptedHome::Here(9)).unwrap()), Vec::<String>::new());
    assert!(table.shown(&user("jun")).is_some());
    table.give_up();
    assert_eq!(publish(&mut table, AcceptedHome::Here(9), "jun", Availability::Offline), Err(NotTheHome));
}
