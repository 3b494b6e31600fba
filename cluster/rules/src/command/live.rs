//! Operations that end a message which is written live. A send opens it. From format 11 on.

use madang_model::row::{LiveEnd, LiveState, Mentions};
use serde::{Deserialize, Serialize};

/// The end of a message that is written live. Both are answered like an edit, and may be repeated.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum LiveOp {
    /// By its sender, with the rights of a send.
    #[serde(rename = "1")]
    Finish {
        /// Seq of the message.
        target: u64,
        /// The whole text; may be empty.
        text: String,
        /// Who is mentioned.
        mentions: Mentions,
        /// How it ends. Without buttons or custom data, those of its opening stay.
        end: Box<LiveEnd>,
        /// The name of the server key that finishes it: a server finishes what a server opened, and nothing else.
        key: Option<String>,
    },
    /// By the shard's leader, whatever has become of the sender's rights. Nothing happens if it has ended or is gone.
    #[serde(rename = "2")]
    Close {
        /// Seq of the message.
        target: u64,
        /// The whole text that the leader has.
        text: String,
        /// Who is mentioned.
        mentions: Mentions,
        /// Stopped or abandoned.
        state: LiveState,
    },
}

impl LiveOp {
    /// Approximate size in bytes.
    pub(super) fn approx_bytes(&self) -> usize {
        let (Self::Finish { text, mentions, .. } | Self::Close { text, mentions, .. }) = self;
        let end = if let Self::Finish { end, .. } = self { end.approx_bytes() } else { 0 };
        text.len() + mentions.users.len() * 32 + end
    }
}
