//! What bots, server keys and guests may use, by the table of operations, and from where a key is taken.

use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};

use madang_model::id::UserId;
use madang_protocol::operation::{BotAccess, KeyRule};
use madang_protocol::{ApiError, ErrorKind, Operation};
use madang_service::service::Service;
use madang_service::service::caller::Caller;

use super::errors;
use crate::client::{ClientAddress, RequestSource, counted_address};

/// Refuses a caller for whom this is not, or whose token lacks a scope.
pub(super) fn check_access(caller: &Caller, needed: &[BotAccess]) -> Result<(), ApiError> {
    let forbidden = |why: &str| Err(ApiError::new(ErrorKind::Forbidden, why));
    if caller.is_guest() && !needed.contains(&BotAccess::Guests) {
        return forbidden("a watch link only lets you watch its room: this needs the token of an account");
    }
    let is_plain_key = caller.is_server() && caller.key.is_none();
    if is_plain_key {
        if !needed.iter().any(|access| access.admits_keys()) {
            return forbidden(match KeyRule::of(needed, "") {
                KeyRule::Refused => "this is not for server keys: use the token of a user or a bot",
                _ => "server keys run this only over HTTP, as a user or as a room's owner",
            });
        }
    } else if needed.contains(&BotAccess::OnlyKeys) {
        return forbidden("this needs a server key: an operator makes one with `madang key create`");
    } else if caller.scopes.is_some() && needed.contains(&BotAccess::Never) {
        return forbidden("this is for people, not for bots");
    }
    let scope_of = if is_plain_key { BotAccess::key_scope } else { BotAccess::scope };
    let checked = needed.iter().copied().filter_map(scope_of).try_for_each(|scope| caller.check_scope(scope));
    checked.map_err(|error| errors::api_error(Operation::Connect, &error))
}

/// The caller as whom an HTTP request runs: the one whose token it has, or the one as whom a server key acts by `rule`.
pub(super) async fn acting_caller(
    service: &Service,
    (caller, as_user): (&Caller, Option<UserId>),
    (needed, rule): (&[BotAccess], KeyRule),
) -> Result<Caller, ApiError> {
    let forbidden = |why: &str| -> Result<Caller, ApiError> { Err(ApiError::new(ErrorKind::Forbidden, why)) };
    let in_own_name = check_access(caller, needed).map(|()| caller.clone());
    let scopes: Vec<_> = needed.iter().filter_map(|access| access.scope()).collect();
    let names_keys = needed.iter().any(|access| access.admits_keys());
    let has_scopes = scopes.iter().all(|scope| caller.check_scope(scope.for_keys()).is_ok());
    match (as_user.is_some(), rule) {
        (true, _) if !caller.is_server() => {
            return forbidden("the header `Madang-User` is only for server keys");
        }
        (true, KeyRule::Refused) => {
            return forbidden("a server key cannot run this as a user, with `Madang-User`");
        }
        (true, _) => {}
        (false, _) if !caller.is_server() || in_own_name.is_ok() => return in_own_name,
        (false, KeyRule::AsUser) if !names_keys => {
            return forbidden("a server key runs this only as a user: name one in the header `Madang-User`");
        }
        (false, KeyRule::AsUserOrOwner) if has_scopes || !names_keys => {}
        (false, _) => return in_own_name,
    }
    let acting = service.act_with_key(caller, as_user, &scopes).await;
    acting.map_err(|error| errors::api_error(Operation::Connect, &error))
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

/// Gives a guest the name of its address, so that all guests there share the rates and turns of one user.
pub(super) fn at_address(caller: Caller, remote: ClientAddress) -> Caller {
    if !caller.is_guest() {
        return caller;
    }
    let number = BuildHasherDefault::<DefaultHasher>::new().hash_one(counted_address(remote.ip()));
    Caller { user: UserId::of_guest(number), ..caller }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn server_keys_can_use_only_these_operations_in_their_own_name() {
        let admitted = Operation::ALL.iter().filter(|it| it.bots().iter().any(|access| access.admits_keys()));
        let (own, shared): (Vec<&Operation>, Vec<&Operation>) =
            admitted.partition(|it| it.bots().contains(&BotAccess::OnlyKeys));
        let names = |some: Vec<&Operation>| some.iter().map(|it| it.name()).collect::<Vec<_>>().join(" ");
        assert_eq!(
            names(own),
            "server_user server_delete_user server_notifications server_test_push server_rooms server_room server_set_room server_add_member server_remove_member server_send"
        );
        assert_eq!(
            names(shared),
            "connect nodes profile reports move_report delete_reported suspend restore accounts account end_session all_rooms create_bot bots delete_bot create_bot_token bot_tokens revoke_bot_token set_my_webhook my_webhook delete_my_webhook append finish live_text"
        );
    }
}
