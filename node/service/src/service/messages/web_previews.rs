//! What the previews of web pages need from the cluster: the text that has the link, and signatures.

use madang_model::row::EventBody;
use madang_protocol::messages::annotations::AtMessage;
use madang_rules::command::Refusal;

use crate::auth::WebPictureAddress;
use crate::service::caller::Caller;
use crate::service::{Service, ServiceError};

impl Service {
    /// The text of a message that the caller can read.
    pub async fn message_text(&self, caller: &Caller, at: AtMessage) -> Result<String, ServiceError> {
        let readers = self.readers();
        readers.joined(&caller.user, &at.room).await?;
        let event = readers.of_room(&at.room).await?.event(&at.room, at.seq).await?;
        match event.ok_or(Refusal::NoMessage)?.row.body.clone() {
            EventBody::Message { text, .. } => Ok(text),
            EventBody::Tombstone { .. } => Err(Refusal::MessageGone.into()),
            _ => Err(Refusal::NoMessage.into()),
        }
    }

    /// Signs the address of a picture on another site. `None`: the cluster has no key yet.
    pub fn sign_web_picture(&self, url: String) -> Option<WebPictureAddress> {
        let key = self.0.cluster.meta().borrow().key.clone()?;
        Some(WebPictureAddress::sign(&self.signing_key(key.reveal()), url, self.now_ms()))
    }

    /// Whether a node of the cluster signed this address, and it is still valid.
    pub fn is_web_picture(&self, address: &WebPictureAddress) -> bool {
        let key = self.0.cluster.meta().borrow().key.clone();
        key.and_then(|key| self.key_that_signed(key.reveal(), |key| address.is_valid(key, self.now_ms())))
            .is_some()
    }
}
