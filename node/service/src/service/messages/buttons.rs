//! Presses of the buttons on a message.

use madang_model::id::Cid;
use madang_rules::command::{MessageOp, Refusal};

use crate::service::caller::Caller;
use crate::service::{MessageAt, PRODUCTS_SINCE_FORMAT, SentMessage, Service, ServiceError};

impl Service {
    /// Presses a button, once for each `cid`. It is an event of the room's log, by which the bot hears of it.
    pub async fn press(
        &self,
        caller: &Caller,
        at: MessageAt,
        cid: Cid,
        button: String,
    ) -> Result<SentMessage, ServiceError> {
        self.check_format(PRODUCTS_SINCE_FORMAT)?;
        if caller.scopes.is_some() {
            let why = "only people press buttons";
            return Err(ServiceError::RefusedBecause { refusal: Refusal::Forbidden, why });
        }
        self.change_message(caller, at.room, MessageOp::Press { target: at.seq, cid, button }).await
    }
}
