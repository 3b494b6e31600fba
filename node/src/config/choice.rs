//! Settings whose value is one of a few words.

/// Which links messages may have.
#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum LinkRule {
    /// Any.
    Allow,
    /// Those to the hosts that are listed.
    Listed,
    /// None.
    Refuse,
}

/// What becomes of a message when the hook does not answer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum HookDown {
    /// It is taken.
    Open,
    /// It is refused for now.
    Closed,
}

/// Who may create an account.
#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum SignUpRule {
    /// Everybody.
    Open,
    /// Who has an invitation.
    Invited,
    /// Only operators.
    Closed,
}

/// How the connection to the SMTP server is encrypted.
#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum MailSecurity {
    /// It must switch to TLS (RFC 3207).
    Starttls,
    /// It begins with TLS (RFC 8314).
    Tls,
    /// Not at all.
    None,
}

/// How log lines look.
#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum LogFormat {
    /// For people.
    Text,
    /// One JSON object a line.
    Json,
}
