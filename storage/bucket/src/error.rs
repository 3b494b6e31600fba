//! The errors of the bucket, split by what the caller can do.

/// Why something could not be done in the bucket.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum BucketError {
    /// The options contradict each other or are incomplete.
    #[error("the settings of the store cannot be used: {why}")]
    Options {
        /// The reason.
        why: String,
    },
    /// The store did not answer, or refused. A later try may succeed.
    #[error("the store of files failed: {why}")]
    Unavailable {
        /// The reason, for operators.
        why: String,
    },
}

/// Whether the text of an error says that the store asks for fewer requests. `object_store` gives the status only so.
pub fn is_throttled(why: &str) -> bool {
    why.contains("429 Too Many Requests") || why.contains("503 Service Unavailable")
}

impl From<object_store::Error> for BucketError {
    fn from(error: object_store::Error) -> Self {
        Self::Unavailable { why: with_sources(&error) }
    }
}

/// An error with the reasons behind it that it does not name itself.
fn with_sources(error: &dyn std::error::Error) -> String {
    let (mut text, mut next) = (error.to_string(), error.source());
    while let Some(source) = next {
        let reason = source.to_string();
        if !text.contains(&reason) {
            text = format!("{text}: {reason}");
        }
        next = source.source();
    }
    text
}
