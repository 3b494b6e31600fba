//! What bots and server keys may use, by the table of operations, and from where a key is taken.

use madang_protocol::operation::BotAccess;
use madang_protocol::{ApiError, ErrorKind, Operation};
use madang_service::service::caller::Caller;

use super::errors;
use crate::client::RequestSource;

/// Refuses a caller for whom this is not, or whose token lacks a scope.
pub(super) fn check_access(caller: &Caller, needed: &[BotAccess]) -> Result<(), ApiError> {
    let forbidden = |why: &str| Err(ApiError::new(ErrorKind::Forbidden, why));
    if caller.is_server() {
        if !needed.iter().any(|access| access.admits_keys()) {
            return forbidden("this is not for server keys: use the token of a user or a bot");
        }
    } else if needed.contains(&BotAccess::OnlyKeys) {
        return forbidden("this needs a server key: an operator makes one with `madang key create`");
    } else if caller.scopes.is_some() && needed.contains(&BotAccess::Never) {
        return forbidden("this is for people, not for bots");
    }
    let scope_of = if caller.is_server() { BotAccess::key_scope } else { BotAccess::scope };
    let checked = needed.iter().copied().filter_map(scope_of).try_for_each(|scope| caller.check_scope(scope));
    checked.map_err(|error| errors::api_error(Operation::Connect, &error))
}

/// Refuses a server key that a web page sends: everybody who opens the page would have it.
pub(super) fn check_source(caller: Caller, source: RequestSource) -> Result<Caller, ApiError> {
    if caller.is_server() && source == RequestSource::Page {
        let why = "a server key is refused in a request with an `Origin` header, as browsers send it: keep the key on \
                   your server, and give pages the tokens of their users";
        return Err(ApiError::new(ErrorKind::Forbidden, why));
    }
    Ok(caller)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn server_keys_can_use_only_these_operations() {
        let admitted = Operation::ALL.iter().filter(|it| it.bots().iter().any(|access| access.admits_keys()));
        let (own, shared): (Vec<&Operation>, Vec<&Operation>) =
            admitted.partition(|it| it.bots().contains(&BotAccess::OnlyKeys));
        let names = |some: Vec<&Operation>| some.iter().map(|it| it.name()).collect::<Vec<_>>().join(" ");
        assert_eq!(
            names(own),
            "server_user server_room server_set_room server_add_member server_remove_member server_send"
        );
        assert_eq!(
            names(shared),
            "connect nodes set_my_webhook my_webhook delete_my_webhook append finish live_text"
        );
    }
}
