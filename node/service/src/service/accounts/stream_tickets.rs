//! Tickets with which a browser opens an event stream.

use madang_model::row::{BotScope, SessionRow};
use madang_protocol::accounts::{Empty, StreamTicket};

use super::sessions::WRONG_TOKEN;
use crate::auth::{STREAM_TICKET_MS, SignedTicket};
use crate::service::caller::Caller;
use crate::service::{Service, ServiceError};

/// Who opened a stream with a ticket.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TicketStream {
    /// The session that got the ticket.
    pub caller: Caller,
    /// What opens the stream again after a break, together with the ticket.
    pub proof: String,
}

impl Service {
    /// A ticket for the caller's session.
    pub async fn stream_ticket(&self, caller: &Caller, _: Empty) -> Result<StreamTicket, ServiceError> {
        let row = self.session_row(&caller.user, &caller.session).await?;
        let key = self.signing_key(&row.ok_or(ServiceError::Unauthenticated(WRONG_TOKEN))?.token_hash);
        let Caller { user, session, token_until_ms, .. } = caller.clone();
        let ticket = SignedTicket::sign((user, session, token_until_ms), &key, self.now_ms());
        Ok(StreamTicket { ticket: ticket.to_string(), valid_ms: STREAM_TICKET_MS })
    }

    /// The session that got this ticket. `proof`: what an earlier stream of the ticket told. Errors: the ticket is
    /// wrong, too old without a proof, or the session has ended or may not read.
    pub async fn open_ticket(&self, ticket: &str, proof: Option<&str>) -> Result<TicketStream, ServiceError> {
        const WRONG: ServiceError = ServiceError::Unauthenticated(
            "this ticket is not valid (any more): get a new one by `stream_ticket`",
        );
        let ticket = SignedTicket::parse(ticket).ok_or(WRONG)?;
        let row = self.session_row(&ticket.user, &ticket.session).await?.ok_or(WRONG)?;
        let SessionRow { token_hash, scopes, .. } = row;
        let key =
            self.key_that_signed(&token_hash, |key| ticket.opens(key, proof, self.now_ms())).ok_or(WRONG)?;
        self.check_expiry(&ticket.user, ticket.session, &row).await?;
        let proof = ticket.proof(&key);
        let SignedTicket { user, session, token_until_ms, .. } = ticket;
        let caller = Caller { token_until_ms, ..self.caller(user, session, scopes).await? };
        // While older signatures count, whoever has a token can sign tickets with it.
        caller.check_scope(BotScope::Read)?;
        self.check_demand(&caller).await?;
        Ok(TicketStream { caller, proof })
    }
}
