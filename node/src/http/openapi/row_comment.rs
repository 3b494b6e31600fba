//! The comment of a row in the table of operations, split into what the document says about the operation.

use madang_model::row::BotScope;
use madang_protocol::operation::{Access, BotAccess, ClosedRule, KeyRule, WayIn};
use madang_protocol::{ErrorKind, Operation};

/// The errors that every operation can return. A row lists one only to say when it occurs.
pub(super) const COMMON_ERRORS: [ErrorKind; 11] = [
    ErrorKind::BadRequest,
    ErrorKind::Unauthenticated,
    ErrorKind::Forbidden,
    ErrorKind::TooLarge,
    ErrorKind::RateLimited,
    ErrorKind::Overloaded,
    ErrorKind::Unavailable,
    ErrorKind::Timeout,
    ErrorKind::Internal,
    ErrorKind::Suspended,
    ErrorKind::SecondFactorRequired,
];

const FRESH_PROOF: &str = "A user needs a fresh proof: a recent login or `reauthenticate`.";

pub(super) struct RowComment {
    pub(super) summary: String,
    /// The further paragraphs, and who may call the operation.
    pub(super) description: String,
    /// Each error's name in backticks, followed by its condition if it has one.
    errors: Vec<String>,
}

impl RowComment {
    pub(super) fn of(operation: Operation) -> Self {
        let (text, errors) = operation.doc().split_once("\n Errors: ").unwrap_or((operation.doc(), ""));
        let (text, users) = text.split_once("\n Who: ").unwrap_or((text, "Any user."));
        let mut paragraphs = text.trim().split("\n\n").map(one_line);
        let summary = paragraphs.next().unwrap_or_default();
        let callers = format!("**Who may call it:** {}", callers(operation, &one_line(users)));
        let needs_proof =
            operation.way_in() == WayIn::Fresh && !operation.bots().contains(&BotAccess::OnlyKeys);
        let needs = [
            Some(callers),
            on_closed_servers(operation.closed_rule()),
            needs_proof.then(|| FRESH_PROOF.to_owned()),
        ];
        let callers = needs.into_iter().flatten().collect::<Vec<_>>().join(" ");
        let description = paragraphs.chain([callers]).collect::<Vec<_>>().join("\n\n");
        let errors = one_line(errors);
        let errors = errors.trim_end_matches('.').split_terminator("; ");
        let errors = errors.chain(operation.is_filtered().then_some("`content_refused`"));
        let errors = errors.chain(needs_proof.then_some("`reauthentication_required` without a fresh proof"));
        Self { summary, description, errors: errors.map(str::to_owned).collect() }
    }

    /// The operation's own errors, each with a sentence: its condition, or else its general meaning.
    pub(super) fn errors(&self) -> impl Iterator<Item = (ErrorKind, String)> {
        ErrorKind::ALL.iter().filter_map(|&kind| {
            let name = format!("`{}`", kind.name());
            match self.errors.iter().find_map(|error| error.strip_prefix(&name))? {
                "" => Some((kind, format!("{name}:{}", kind.doc()))),
                condition => Some((kind, format!("{name}{condition}."))),
            }
        })
    }
}

/// The sentence about the permission that a rule needs.
pub(super) fn on_closed_servers(rule: ClosedRule) -> Option<String> {
    let what = match rule {
        ClosedRule::SetsStatus => "setting a status",
        ClosedRule::DeletesMessage => "deleting one's own message",
        _ => "it",
    };
    Some(format!("On a closed server, {what} needs the permission `{}`.", rule.permission()?.name()))
}

/// Adds to what the comment says about `users` what the row's marks say about bots and server keys.
fn callers(operation: Operation, users: &str) -> String {
    let access = operation.bots();
    if operation.access() == Access::Public {
        return "Anybody, without a token.".to_owned();
    }
    let key_scopes = scopes(access, BotAccess::key_scope);
    if access.contains(&BotAccess::OnlyKeys) {
        return format!("Only a server key with {key_scopes}.");
    }
    let bots = match access.contains(&BotAccess::Never) {
        true => "Bots cannot call it.".to_owned(),
        false => format!("A bot needs {}.", scopes(access, BotAccess::scope)),
    };
    let keys = match access.iter().any(|access| access.admits_keys()) {
        true => format!(" A server key needs {key_scopes}."),
        false => String::new(),
    };
    let by_rule = scopes(access, |access| access.scope().map(BotScope::for_keys));
    let acting = match operation.key_rule() {
        KeyRule::Refused => String::new(),
        KeyRule::AsUser => format!(" A server key with {by_rule} calls it as a user."),
        KeyRule::AsUserOrOwner => {
            format!(" A server key with {by_rule} calls it as a user or as the room's owner.")
        }
    };
    format!("{users} {bots}{keys}{acting}")
}

fn scopes(access: &[BotAccess], scope_of: fn(BotAccess) -> Option<BotScope>) -> String {
    let scopes = access.iter().copied().filter_map(scope_of);
    let names: Vec<_> = scopes.map(|scope| format!("`{}`", scope.name())).collect();
    match names.as_slice() {
        [] => "no particular scope".to_owned(),
        [only] => format!("the scope {only}"),
        several => format!("the scopes {}", several.join(" and ")),
    }
}

fn one_line(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_row_has_a_summary_and_lists_only_known_errors_once() {
        for &operation in Operation::ALL {
            let comment = RowComment::of(operation);
            assert!(comment.summary.ends_with('.'), "{operation:?}");
            assert!(!comment.description.contains("Errors:"), "{operation:?}");
            assert_eq!(comment.errors().count(), comment.errors.len(), "{operation:?}: {:?}", comment.errors);
        }
    }
}
