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

fn post(
    board: &mut PresenceTable,
    by: AcceptedHome,
    name: &str,
    state: Availability,
) -> Result<usize, NotTheHome> {
    board.post(by, vec![(user(name), shown(state))]).map(|news| news.len())
}

fn names(users: Vec<(UserId, VisiblePresence)>) -> Vec<String> {
    users.into_iter().map(|(user, _)| user.to_string()).collect()
}

#[test]
fn only_what_is_new_is_news() {
    let mut board = PresenceTable::default();
    board.claim(1, 7, Leader::Node(1)).unwrap();
    assert_eq!(post(&mut board, OLD, "jun", Availability::Online), Ok(1));
    assert_eq!(post(&mut board, OLD, "jun", Availability::Online), Ok(0));
    assert_eq!(post(&mut board, OLD, "jun", Availability::Idle), Ok(1));
    assert_eq!(post(&mut board, OLD, "jun", Availability::Offline), Ok(1));
    assert_eq!(post(&mut board, OLD, "jun", Availability::Offline), Ok(0));
    assert_eq!(board.shown(&user("jun")), None);
}

#[test]
fn a_new_home_takes_nobody_away_before_it_is_settled() {
    let mut board = PresenceTable::default();
    board.claim(1, 7, Leader::Node(1)).unwrap();
    for name in ["jun", "minji"] {
        post(&mut board, OLD, name, Availability::Online).unwrap();
    }
    board.settled(OLD).unwrap();
    board.claim(2, 8, Leader::Node(2)).unwrap();
    assert_eq!(post(&mut board, OLD, "jun", Availability::Offline), Err(NotTheHome));
    assert_eq!(post(&mut board, NEW, "jun", Availability::Online), Ok(0), "that is known");
    assert_eq!(board.online_users().count(), 2);
    assert_eq!(board.settled(OLD), Err(NotTheHome));
    assert_eq!(names(board.settled(NEW).unwrap()), ["minji"]);
    assert_eq!(names(board.settled(NEW).unwrap()), Vec::<String>::new());
    assert!(board.shown(&user("jun")).is_some());
}

#[test]
fn one_that_was_cut_off_is_not_believed_beside_the_one_that_leads() {
    let mut board = PresenceTable::default();
    board.claim(1, 7, Leader::Unknown).unwrap();
    board.claim(2, 8, Leader::Unknown).unwrap();
    assert_eq!(board.claim(1, 7, Leader::Node(2)), Err(NotTheHome));
    assert_eq!(board.home(), NEW);
    assert_eq!(board.claim(1, 9, Leader::Here), Err(NotTheHome), "the home will be here");
    // This node does not know yet that the first one leads again, but the second cannot be reached.
    board.linked(&[1].into());
    assert_eq!(board.home(), AcceptedHome::Nowhere);
    board.claim(1, 9, Leader::Node(2)).unwrap();
}

#[test]
fn what_was_said_stays_while_there_is_no_home_and_while_it_is_here() {
    let mut board = PresenceTable::default();
    board.claim(1, 7, Leader::Node(1)).unwrap();
    assert!(!board.is_complete());
    post(&mut board, OLD, "jun", Availability::Online).unwrap();
    assert_eq!(board.known(NEW), Err(NotTheHome));
    board.known(OLD).unwrap();
    board.linked(&[].into());
    assert!(board.is_complete() && board.shown(&user("jun")).is_some());
    board.lead(9);
    assert_eq!(names(board.settled(AcceptedHome::Here(9)).unwrap()), Vec::<String>::new());
    assert!(board.shown(&user("jun")).is_some());
    board.give_up();
    assert_eq!(post(&mut board, AcceptedHome::Here(9), "jun", Availability::Offline), Err(NotTheHome));
}
