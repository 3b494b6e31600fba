//! Decides what to do with each object from the client. Pure: it uses no clock, socket or cluster.

use std::collections::VecDeque;

use madang_actors::session::outbound::Close;
use madang_protocol::fields::Secret;
use madang_protocol::operation::{Access, WrittenRequest};
use madang_protocol::{
    ApiError, ClientCommand, ErrorKind, IncomingObject, InvalidCommand, Operation, Request,
};
use madang_service::service::caller::Caller;

/// This many invalid objects in a row close the connection.
pub(super) const INVALID_IN_A_ROW_MAX: u8 = 10;
/// How long a client should wait if it has too many commands in flight.
const RETRY_AFTER_MS: u64 = 100;
/// The bytes that a command causes in addition to its own length: the response, and the other fields of an
/// event.
const ANSWER_BYTES: usize = 512;

/// The effects that the session actor carries out.
#[derive(Debug, Clone, PartialEq)]
pub(super) enum SessionEffect {
    /// Check this token and pass the result to [`SessionMachine::on_token`].
    CheckToken {
        /// The command's id.
        id: u64,
        /// The token.
        token: Secret,
    },
    /// The session is authenticated: register it, then answer `connect`.
    Welcome {
        /// The command's id.
        id: u64,
        /// The authenticated user and session.
        caller: Caller,
        /// The cursor to resume from.
        cursor: Option<String>,
    },
    /// Run an operation that needs no session, then call [`SessionMachine::on_answered`].
    RunPublic {
        /// The command's id.
        id: u64,
        /// The request.
        request: Request,
    },
    /// Run an operation, then call [`SessionMachine::on_answered`].
    Run {
        /// The command's id.
        id: u64,
        /// The authenticated user and session.
        caller: Caller,
        /// The request.
        request: Request,
        /// Its text, if another node may run it.
        written: Option<WrittenRequest>,
        /// The trace that the client has named.
        traceparent: Option<String>,
        /// What to do after the response.
        then: AfterAnswer,
        /// The approximate number of bytes sent to this client as a result; passed back to
        /// [`SessionMachine::on_output_queued`].
        brings: u32,
    },
    /// Reply with an error.
    Refuse {
        /// The command's id, if one could be read.
        id: Option<u64>,
        /// The error.
        error: ApiError,
    },
    /// Reply with an error, then close the connection.
    RefuseAndClose {
        /// The command's id, if one could be read.
        id: Option<u64>,
        /// The error.
        error: ApiError,
        /// The close code.
        close: Close,
    },
}

/// What happens after the response to a command.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum AfterAnswer {
    /// The session continues.
    Continue,
    /// The connection is closed, because the command ended its own session.
    Close,
    /// If the command succeeds, all sessions of the user are closed, this one too. The answer comes first.
    AllClosed,
}

/// The state of one session.
#[derive(Debug)]
pub(super) struct SessionMachine {
    phase: SessionPhase,
    invalid_in_a_row: u8,
    in_flight: u32,
    in_flight_max: u32,
    /// The approximate number of bytes that running commands will send to the client.
    expected_bytes: u32,
}

#[derive(Debug)]
enum SessionPhase {
    /// Not authenticated.
    Unauthenticated,
    /// Not authenticated: a token was sent that could not be checked. The client may send it again.
    TokenUnchecked,
    /// A token is being checked. Boxed, because most connections are open most of the time.
    Checking(Box<Checking>),
    Open(Caller),
    /// The session is over; further input is ignored.
    Ended,
}

#[derive(Debug, Default)]
struct Checking {
    cursor: Option<String>,
    /// Commands that arrived after the token, at most as many as may be in flight.
    waiting: VecDeque<ClientCommand>,
}

impl SessionEffect {
    /// The operation that it begins.
    pub(super) fn operation(&self) -> Option<Operation> {
        match self {
            Self::CheckToken { .. } => Some(Operation::Connect),
            Self::RunPublic { request, .. } | Self::Run { request, .. } => Some(request.operation()),
            Self::Welcome { .. } | Self::Refuse { .. } | Self::RefuseAndClose { .. } => None,
        }
    }
}

impl SessionMachine {
    /// The state of a new connection.
    pub(super) fn new(in_flight_max: usize) -> Self {
        let in_flight_max = u32::try_from(in_flight_max).unwrap_or(u32::MAX);
        Self {
            phase: SessionPhase::Unauthenticated,
            invalid_in_a_row: 0,
            in_flight: 0,
            in_flight_max,
            expected_bytes: 0,
        }
    }

    /// The approximate number of bytes that running commands will send to the client.
    pub(super) fn expected_bytes(&self) -> usize {
        usize::try_from(self.expected_bytes).unwrap_or(usize::MAX)
    }

    /// Handles an object from the client. Each has at most one effect. `room` is the free space in the client's
    /// queue, in bytes.
    pub(super) fn on_object(
        &mut self,
        object: Result<IncomingObject, InvalidCommand>,
        room: usize,
    ) -> Option<SessionEffect> {
        if matches!(self.phase, SessionPhase::Ended) {
            return None;
        }
        match object {
            Ok(IncomingObject::Ping) => None,
            Ok(IncomingObject::Command(command)) => {
                self.invalid_in_a_row = 0;
                self.on_command(command, room)
            }
            Err(invalid) => Some(self.on_invalid(invalid)),
        }
    }

    /// Handles the result of a [`SessionEffect::CheckToken`]. It has no effect if it comes too late.
    pub(super) fn on_token(&mut self, id: u64, checked: Result<Caller, ApiError>) -> Vec<SessionEffect> {
        let SessionPhase::Checking(checking) = &mut self.phase else { return Vec::new() };
        let Checking { cursor, waiting } = std::mem::take(&mut **checking);
        let id_read = Some(id);
        let first = match checked {
            Ok(caller) => {
                self.phase = SessionPhase::Open(caller.clone());
                SessionEffect::Welcome { id, caller, cursor }
            }
            Err(error) if error.kind == ErrorKind::Unauthenticated => {
                self.phase = SessionPhase::Ended;
                return vec![SessionEffect::RefuseAndClose {
                    id: id_read,
                    error,
                    close: Close::UNAUTHENTICATED,
                }];
            }
            Err(error) => {
                self.phase = if error.kind.is_temporary() {
                    SessionPhase::TokenUnchecked
                } else {
                    SessionPhase::Unauthenticated
                };
                SessionEffect::Refuse { id: id_read, error }
            }
        };
        let mut effects = vec![first];
        // Waiting commands are counted again when they start.
        self.expected_bytes = 0;
        for command in waiting {
            // They are handled as if they arrived now. One of them may end the session.
            if !matches!(self.phase, SessionPhase::Ended) {
                effects.extend(self.on_command(command, usize::MAX));
            }
        }
        effects
    }

    /// An effect will not be carried out. Returns the ids of the commands that fail: with a `connect`, also those that have
    /// waited for it.
    pub(super) fn on_not_admitted(&mut self, effect: &SessionEffect) -> Vec<u64> {
        match (effect, &self.phase) {
            (SessionEffect::CheckToken { id, .. }, SessionPhase::Checking(checking)) => {
                let ids =
                    [*id].into_iter().chain(checking.waiting.iter().map(|command| command.id)).collect();
                (self.phase, self.expected_bytes) = (SessionPhase::TokenUnchecked, 0);
                ids
            }
            (SessionEffect::RunPublic { id, .. }, _) => {
                self.on_answered();
                vec![*id]
            }
            (SessionEffect::Run { id, brings, .. }, _) => {
                self.on_answered();
                self.on_output_queued(*brings);
                vec![*id]
            }
            _ => Vec::new(),
        }
    }

    /// The client has replaced its token.
    pub(super) fn on_renewed(&mut self, renewed: Caller) {
        if let SessionPhase::Open(caller) = &mut self.phase {
            *caller = renewed;
        }
    }

    /// A running command was answered.
    pub(super) fn on_answered(&mut self) {
        self.in_flight = self.in_flight.saturating_sub(1);
    }

    /// All output of a command is in the client's queue.
    pub(super) fn on_output_queued(&mut self, brings: u32) {
        self.expected_bytes = self.expected_bytes.saturating_sub(brings);
    }

    /// Handles the deadline for `connect`. Only clients that did not use the time get the code that tells them
    /// not to come back.
    pub(super) fn on_auth_deadline(&mut self) -> Option<Close> {
        let close = match self.phase {
            SessionPhase::Unauthenticated => Close::AUTH_DEADLINE,
            SessionPhase::TokenUnchecked | SessionPhase::Checking(_) => Close::INTERNAL,
            SessionPhase::Open(_) | SessionPhase::Ended => return None,
        };
        self.phase = SessionPhase::Ended;
        Some(close)
    }

    /// Handles the end of the connection.
    pub(super) fn on_closed(&mut self) {
        self.phase = SessionPhase::Ended;
    }

    fn on_command(&mut self, command: ClientCommand, room: usize) -> Option<SessionEffect> {
        let waiting =
            if let SessionPhase::Checking(checking) = &self.phase { checking.waiting.len() } else { 0 };
        if self.in_flight.saturating_add(u32::try_from(waiting).unwrap_or(u32::MAX)) >= self.in_flight_max {
            let what = format!(
                "{} commands wait for their replies already (limits.commands_in_flight_max)",
                self.in_flight_max
            );
            return Some(overloaded(command.id, what));
        }
        let brings = command.bytes.saturating_add(ANSWER_BYTES);
        // Only happens within a frame of many commands: the next frame is not read while so much output is
        // expected.
        if self.expected_bytes > 0 && self.expected_bytes().saturating_add(brings) > room {
            let what =
                "the answers of these commands have no room (limits.outbound_bytes_max): send fewer at once";
            return Some(overloaded(command.id, what.to_owned()));
        }
        let brings = u32::try_from(brings).unwrap_or(u32::MAX);
        if let SessionPhase::Checking(checking) = &mut self.phase {
            checking.waiting.push_back(command);
            self.expected_bytes = self.expected_bytes.saturating_add(brings);
            return None;
        }
        Some(self.begin(command, brings))
    }

    fn begin(
        &mut self,
        ClientCommand { id, request, written, traceparent, .. }: ClientCommand,
        brings: u32,
    ) -> SessionEffect {
        match (&self.phase, request) {
            (SessionPhase::Unauthenticated | SessionPhase::TokenUnchecked, Request::Connect(connect)) => {
                let checking = Checking { cursor: connect.cursor, waiting: VecDeque::new() };
                self.phase = SessionPhase::Checking(Box::new(checking));
                SessionEffect::CheckToken { id, token: connect.token }
            }
            (_, Request::Connect(_)) => {
                let error = ApiError::bad_request("this connection has its session already");
                SessionEffect::Refuse { id: Some(id), error }
            }
            (_, request) if request.operation().access() == Access::Public => {
                self.in_flight += 1;
                SessionEffect::RunPublic { id, request }
            }
            (SessionPhase::Open(caller), request) => {
                let caller = caller.clone();
                self.in_flight += 1;
                self.expected_bytes = self.expected_bytes.saturating_add(brings);
                let then = after_answer(&caller, &request);
                if then == AfterAnswer::Close {
                    self.phase = SessionPhase::Ended;
                }
                SessionEffect::Run { id, caller, request, written, traceparent, then, brings }
            }
            (_, request) => {
                let what = format!("`{}` needs `connect` first", request.operation().name());
                SessionEffect::Refuse { id: Some(id), error: ApiError::new(ErrorKind::Unauthenticated, what) }
            }
        }
    }

    fn on_invalid(&mut self, InvalidCommand { id, error }: InvalidCommand) -> SessionEffect {
        self.invalid_in_a_row += 1;
        if self.invalid_in_a_row < INVALID_IN_A_ROW_MAX {
            return SessionEffect::Refuse { id, error };
        }
        self.phase = SessionPhase::Ended;
        SessionEffect::RefuseAndClose { id, error, close: Close::PROTOCOL }
    }
}

fn overloaded(id: u64, what: String) -> SessionEffect {
    let error = ApiError::new(ErrorKind::Overloaded, what).retry_after_ms(RETRY_AFTER_MS);
    SessionEffect::Refuse { id: Some(id), error }
}

fn after_answer(caller: &Caller, request: &Request) -> AfterAnswer {
    match request {
        _ if caller.is_guest() => AfterAnswer::Continue,
        Request::Logout(_) => AfterAnswer::Close,
        Request::Revoke(revoke) if revoke.session == caller.session => AfterAnswer::Close,
        Request::DeleteAccount(_) => AfterAnswer::AllClosed,
        _ => AfterAnswer::Continue,
    }
}
