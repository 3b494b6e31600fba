//! Tests of the session machine by scripts of inputs and effects.

use madang_actors::session::outbound::Close;
use madang_model::id::{SessionId, UserId};
use madang_protocol::{ApiError, ErrorKind, IncomingObject};
use madang_service::service::caller::Caller;

use super::machine::{AfterAnswer, INVALID_IN_A_ROW_MAX, SessionEffect, SessionMachine};

const IN_FLIGHT_MAX: usize = 3;
/// The free space in the client's queue, in bytes.
const ROOM_BYTES: usize = 2_500;

fn caller() -> Caller {
    Caller {
        user: UserId::parse("minji").unwrap(),
        session: SessionId([9; 16]),
        scopes: None,
        token_until_ms: None,
        token_issued_ms: None,
        key: None,
    }
}

fn unknown() -> SessionMachine {
    SessionMachine::new(IN_FLIGHT_MAX)
}

fn open() -> SessionMachine {
    let mut machine = unknown();
    connect(&mut machine);
    let effects = machine.on_token(1, Ok(caller()));
    assert_eq!(effects, [SessionEffect::Welcome { id: 1, caller: caller(), cursor: None }]);
    machine
}

fn connect(machine: &mut SessionMachine) {
    let effect = say(machine, r#"{"id":1,"connect":{"token":"t"}}"#);
    assert!(matches!(effect, Some(SessionEffect::CheckToken { id: 1, .. })), "{effect:?}");
}

fn say(machine: &mut SessionMachine, text: &str) -> Option<SessionEffect> {
    machine.on_object(IncomingObject::parse(text), ROOM_BYTES)
}

/// The error that a text is answered with.
fn refused(machine: &mut SessionMachine, text: &str) -> (Option<u64>, ErrorKind) {
    match say(machine, text) {
        Some(SessionEffect::Refuse { id, error }) => (id, error.kind),
        other => panic!("{text} was answered by {other:?}"),
    }
}

#[test]
fn before_connect_only_the_public_operations_are_carried_out() {
    let mut machine = unknown();
    assert_eq!(refused(&mut machine, r#"{"id":4,"me":{}}"#), (Some(4), ErrorKind::Unauthenticated));
    let login = say(&mut machine, r#"{"id":5,"login":{"user":"minji","password":"x"}}"#);
    assert!(matches!(login, Some(SessionEffect::RunPublic { id: 5, .. })), "{login:?}");
    let connect = say(&mut machine, r#"{"id":6,"connect":{"token":"t"}}"#);
    assert!(matches!(connect, Some(SessionEffect::CheckToken { id: 6, .. })), "{connect:?}");
}

#[test]
fn a_token_that_is_not_valid_is_answered_and_closes() {
    let mut machine = unknown();
    connect(&mut machine);
    assert_eq!(say(&mut machine, r#"{"id":2,"me":{}}"#), None, "waits, and is dropped");
    let error = ApiError::new(ErrorKind::Unauthenticated, "no");
    let effects = machine.on_token(1, Err(error.clone()));
    assert_eq!(
        effects,
        [SessionEffect::RefuseAndClose { id: Some(1), error, close: Close::UNAUTHENTICATED }]
    );
    assert_eq!(say(&mut machine, r#"{"id":2,"me":{}}"#), None);
}

#[test]
fn a_token_that_cannot_be_checked_now_may_be_shown_again() {
    let mut machine = unknown();
    connect(&mut machine);
    let error = ApiError::new(ErrorKind::Unavailable, "wait");
    assert!(matches!(machine.on_token(1, Err(error))[..], [SessionEffect::Refuse { id: Some(1), .. }]));
    let again = say(&mut machine, r#"{"id":2,"connect":{"token":"t"}}"#);
    assert!(matches!(again, Some(SessionEffect::CheckToken { id: 2, .. })));
}

#[test]
fn what_comes_while_the_token_is_checked_waits_and_is_carried_out_in_order() {
    let mut machine = unknown();
    connect(&mut machine);
    for number in 2..2 + IN_FLIGHT_MAX {
        assert_eq!(say(&mut machine, &format!(r#"{{"id":{number},"me":{{}}}}"#)), None);
    }
    assert_eq!(refused(&mut machine, r#"{"id":9,"me":{}}"#), (Some(9), ErrorKind::Overloaded));
    let effects = machine.on_token(1, Ok(caller()));
    let [SessionEffect::Welcome { .. }, rest @ ..] = &effects[..] else { panic!("{effects:?}") };
    let ids: Vec<_> = rest
        .iter()
        .map(|effect| match effect {
            SessionEffect::Run { id, .. } => *id,
            other => panic!("{other:?}"),
        })
        .collect();
    assert_eq!(ids, [2, 3, 4]);
    assert_eq!(refused(&mut machine, r#"{"id":9,"me":{}}"#), (Some(9), ErrorKind::Overloaded));
}

#[test]
fn a_token_that_was_checked_too_late_has_no_effect() {
    let mut machine = unknown();
    connect(&mut machine);
    assert_eq!(machine.on_auth_deadline(), Some(Close::INTERNAL));
    assert_eq!(machine.on_token(1, Ok(caller())), []);
    let mut machine = unknown();
    connect(&mut machine);
    machine.on_closed();
    assert_eq!(machine.on_token(1, Ok(caller())), []);
}

#[test]
fn the_cursor_waits_until_the_token_was_checked() {
    let mut machine = unknown();
    let effect = say(&mut machine, r#"{"id":1,"connect":{"token":"t","cursor":"anything"}}"#);
    assert!(matches!(effect, Some(SessionEffect::CheckToken { id: 1, .. })), "{effect:?}");
    let cursor = Some("anything".to_owned());
    assert_eq!(
        machine.on_token(1, Ok(caller())),
        [SessionEffect::Welcome { id: 1, caller: caller(), cursor }]
    );
}

#[test]
fn a_second_connect_is_refused() {
    let mut machine = open();
    let text = r#"{"id":2,"connect":{"token":"t"}}"#;
    assert_eq!(refused(&mut machine, text), (Some(2), ErrorKind::BadRequest));
}

#[test]
fn one_command_more_than_may_be_in_flight_is_overload_until_one_is_answered() {
    let mut machine = open();
    for _ in 0..IN_FLIGHT_MAX {
        assert!(matches!(say(&mut machine, r#"{"id":2,"me":{}}"#), Some(SessionEffect::Run { .. })));
    }
    assert_eq!(refused(&mut machine, r#"{"id":3,"me":{}}"#), (Some(3), ErrorKind::Overloaded));
    machine.on_answered();
    assert!(matches!(say(&mut machine, r#"{"id":4,"me":{}}"#), Some(SessionEffect::Run { .. })));
}

#[test]
fn what_commands_bring_is_counted_until_it_was_brought_and_too_much_at_once_is_overload() {
    let mut machine = open();
    let long = format!(r#"{{"id":2,"profile":{{"user":"minji"}}{}}}"#, " ".repeat(1_000));
    let Some(SessionEffect::Run { brings, .. }) = say(&mut machine, &long) else {
        panic!("the first is taken")
    };
    assert!(brings as usize > long.len());
    assert_eq!(machine.expected_bytes(), brings as usize);
    assert_eq!(refused(&mut machine, &long), (Some(2), ErrorKind::Overloaded));
    assert_eq!(machine.expected_bytes(), brings as usize);
    machine.on_answered();
    machine.on_output_queued(brings);
    assert_eq!(machine.expected_bytes(), 0);
    assert!(matches!(say(&mut machine, &long), Some(SessionEffect::Run { .. })));
}

#[test]
fn what_waits_for_the_token_is_counted_once() {
    let mut machine = unknown();
    connect(&mut machine);
    assert_eq!(say(&mut machine, r#"{"id":2,"me":{}}"#), None);
    let waiting = machine.expected_bytes();
    assert!(waiting > 0);
    machine.on_token(1, Ok(caller()));
    assert_eq!(machine.expected_bytes(), waiting);
}

#[test]
fn the_tenth_invalid_object_in_a_row_closes() {
    let mut machine = open();
    for _ in 1..INVALID_IN_A_ROW_MAX {
        assert_eq!(refused(&mut machine, "nonsense"), (None, ErrorKind::BadRequest));
    }
    let last = say(&mut machine, r#"{"id":7,"nonsense":{}}"#);
    assert!(
        matches!(last, Some(SessionEffect::RefuseAndClose { id: Some(7), close: Close::PROTOCOL, .. })),
        "{last:?}"
    );
    assert_eq!(say(&mut machine, r#"{"id":8,"me":{}}"#), None);
}

#[test]
fn a_valid_command_between_invalid_ones_starts_the_count_anew() {
    let mut machine = open();
    for _ in 0..3 {
        for _ in 1..INVALID_IN_A_ROW_MAX {
            refused(&mut machine, "nonsense");
        }
        assert!(matches!(say(&mut machine, r#"{"id":2,"me":{}}"#), Some(SessionEffect::Run { .. })));
    }
}

#[test]
fn whoever_logs_out_is_closed_after_the_answer_and_asks_nothing_more() {
    let own = SessionId([9; 16]);
    for text in
        [r#"{"id":2,"logout":{}}"#.to_owned(), format!(r#"{{"id":2,"revoke":{{"session":"{own}"}}}}"#)]
    {
        let mut machine = open();
        let effect = say(&mut machine, &text);
        assert!(
            matches!(effect, Some(SessionEffect::Run { id: 2, then: AfterAnswer::Close, .. })),
            "{effect:?}"
        );
        assert_eq!(say(&mut machine, r#"{"id":3,"me":{}}"#), None);
    }
}

#[test]
fn revoking_another_session_goes_on() {
    let other = SessionId([8; 16]);
    let effect = say(&mut open(), &format!(r#"{{"id":2,"revoke":{{"session":"{other}"}}}}"#));
    assert!(matches!(effect, Some(SessionEffect::Run { then: AfterAnswer::Continue, .. })), "{effect:?}");
}

#[test]
fn the_deadline_closes_only_who_has_not_connected() {
    assert_eq!(unknown().on_auth_deadline(), Some(Close::AUTH_DEADLINE));
    assert_eq!(open().on_auth_deadline(), None);
}

#[test]
fn who_showed_a_token_that_could_not_be_checked_in_time_may_come_back() {
    let deadline_after = |kind| {
        let mut machine = unknown();
        connect(&mut machine);
        machine.on_token(1, Err(ApiError::new(kind, "not now")));
        machine.on_auth_deadline()
    };
    assert_eq!(deadline_after(ErrorKind::Unavailable), Some(Close::INTERNAL));
    assert_eq!(deadline_after(ErrorKind::Timeout), Some(Close::INTERNAL));
    assert_eq!(deadline_after(ErrorKind::Suspended), Some(Close::AUTH_DEADLINE));
    let mut checking = unknown();
    connect(&mut checking);
    assert_eq!(checking.on_auth_deadline(), Some(Close::INTERNAL));
}

#[test]
fn a_sign_of_life_needs_no_answer() {
    assert_eq!(say(&mut unknown(), "{ }"), None);
}
