use madang_cluster::Leader;
use madang_model::id::RoomId;

use super::command_route::{CommandRoute, ForwardPass, PAUSE_MS, RouteRefusal, RouterStep};

const A: RoomId = RoomId([1; 16]);
const B: RoomId = RoomId([2; 16]);

fn route(leader: Leader) -> CommandRoute<u32> {
    CommandRoute::new(leader, 3, 3_000)
}

/// The data of a command that must have been forwarded to `node`.
fn forwarded(step: &RouterStep<u32>, node: u64, command: u32) -> ForwardPass {
    match step {
        RouterStep::There(to, pass, what) if (*to, *what) == (node, command) => *pass,
        other => panic!("{other:?} instead of forwarding {command} to {node}"),
    }
}

#[test]
fn commands_go_to_whoever_leads() {
    let mut route = route(Leader::Here);
    assert_eq!(route.submit(A, 1, 0), RouterStep::Here(A, 1));
    assert_eq!(route.lead_changed(Leader::Node(2)), []);
    forwarded(&route.submit(A, 2, 0), 2, 2);
    assert_eq!(route.wake_at_ms(), None);
}

#[test]
fn while_nobody_leads_commands_wait_and_then_go_on_in_order() {
    let mut route = route(Leader::Unknown);
    for (room, command) in [(A, 1), (B, 2), (A, 3)] {
        assert_eq!(route.submit(room, command, 0), RouterStep::Waits);
    }
    assert_eq!(route.submit(A, 4, 0), RouterStep::Refuse(4, RouteRefusal::Full(3)));
    let steps = route.lead_changed(Leader::Node(2));
    let commands: Vec<_> = steps
        .iter()
        .map(|step| match step {
            RouterStep::There(2, pass, command) => (pass.room, *command),
            other => panic!("{other:?}"),
        })
        .collect();
    assert_eq!(commands, [(A, 1), (B, 2), (A, 3)]);
    assert_eq!(route.lead_changed(Leader::Here), []);
}

#[test]
fn nobody_waits_longer_than_the_limit() {
    let mut route = route(Leader::Unknown);
    route.submit(A, 1, 0);
    route.submit(A, 2, 100);
    assert_eq!(route.wake_at_ms(), Some(3_000));
    assert_eq!(route.wake(2_999), []);
    assert_eq!(route.wake(3_000), [RouterStep::Refuse(1, RouteRefusal::Leaderless)]);
    assert_eq!(route.wake_at_ms(), Some(3_100));
    assert_eq!(route.lead_changed(Leader::Here), [RouterStep::Here(A, 2)]);
    assert_eq!(route.wake_at_ms(), None);
}

#[test]
fn what_comes_back_goes_on_first_when_another_node_leads() {
    let mut route = route(Leader::Node(2));
    let pass = forwarded(&route.submit(A, 1, 0), 2, 1);
    route.lead_changed(Leader::Unknown);
    assert_eq!(route.submit(A, 2, 10), RouterStep::Waits);
    assert_eq!(route.refused(pass, 2, 1, 20), []);
    assert_eq!(route.lead_changed(Leader::Here), [RouterStep::Here(A, 1), RouterStep::Here(A, 2)]);
}

#[test]
fn what_comes_back_after_the_change_goes_on_at_once() {
    let mut route = route(Leader::Node(2));
    let pass = forwarded(&route.submit(A, 1, 0), 2, 1);
    route.lead_changed(Leader::Node(3));
    let steps = route.refused(pass, 2, 1, 20);
    assert_eq!(steps.len(), 1);
    forwarded(&steps[0], 3, 1);
}

#[test]
fn a_leader_that_does_not_know_it_yet_is_asked_again_after_a_pause_and_later_commands_wait() {
    let mut route = route(Leader::Node(2));
    let pass = forwarded(&route.submit(A, 1, 0), 2, 1);
    assert_eq!(route.refused(pass, 2, 1, 20), []);
    assert_eq!(route.wake_at_ms(), Some(20 + PAUSE_MS));
    assert_eq!(route.submit(A, 2, 30), RouterStep::Waits);
    assert_eq!(route.wake(20 + PAUSE_MS - 1), []);
    let steps = route.wake(20 + PAUSE_MS);
    forwarded(&steps[0], 2, 1);
    forwarded(&steps[1], 2, 2);
}

#[test]
fn a_leader_that_never_leads_is_not_asked_beyond_the_limit() {
    let mut route = route(Leader::Node(2));
    let pass = forwarded(&route.submit(A, 1, 0), 2, 1);
    assert_eq!(route.refused(pass, 2, 1, 3_000), [RouterStep::Refuse(1, RouteRefusal::Leaderless)]);
}

#[test]
fn what_was_overtaken_by_its_own_room_is_turned_away_and_other_rooms_do_not_count() {
    let mut route = route(Leader::Node(2));
    let first = forwarded(&route.submit(A, 1, 0), 2, 1);
    let second = forwarded(&route.submit(A, 2, 0), 2, 2);
    let other = forwarded(&route.submit(B, 3, 0), 2, 3);
    route.lead_changed(Leader::Unknown);
    assert_eq!(route.refused(first, 2, 1, 10), [RouterStep::Refuse(1, RouteRefusal::Overtaken)]);
    assert_eq!(route.refused(second, 2, 2, 10), []);
    route.completed(other);
    assert_eq!(route.lead_changed(Leader::Here), [RouterStep::Here(A, 2)]);
}

#[test]
fn what_was_overtaken_by_a_command_that_was_decided_here_is_turned_away() {
    let mut route = route(Leader::Node(2));
    let pass = forwarded(&route.submit(A, 1, 0), 2, 1);
    route.lead_changed(Leader::Here);
    assert_eq!(route.submit(A, 2, 10), RouterStep::Here(A, 2));
    assert_eq!(route.refused(pass, 2, 1, 20), [RouterStep::Refuse(1, RouteRefusal::Overtaken)]);
}
