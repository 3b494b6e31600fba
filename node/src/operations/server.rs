//! The handler of `server_user`, which needs the node's issuers. `server_send` is with the other sends.

use std::sync::Once;

use madang_protocol::accounts::Profile;
use madang_protocol::fields::DisplayName;
use madang_protocol::server::PutServerUser;
use madang_service::service::caller::Caller;
use madang_service::service::{ServiceError, VouchedIdentity};

use super::dispatch::Operations;

pub(super) async fn user(
    operations: &Operations,
    caller: &Caller,
    request: PutServerUser,
) -> Result<Profile, ServiceError> {
    let PutServerUser { subject, issuer, user, name, custom, may } = request;
    let issuer =
        issuer.as_deref().or(operations.issuers.only_one()).ok_or_else(|| ServiceError::BadRequest {
            what: "field `issuer`: this server has two issuers, `jwt.issuer` and `openid.issuer`: name one"
                .into(),
        })?;
    let identity = VouchedIdentity {
        id: VouchedIdentity::id_of(issuer, &subject),
        subject: Some(subject),
        user_name: user,
        display_name: name.map(DisplayName::into_string),
    };
    let profile = operations.service.server_user(caller, &identity, custom, may).await?;
    // Not refused: a product may create its users before its issuer is configured.
    if !operations.issuers.has(issuer) {
        static WARNED: Once = Once::new();
        WARNED.call_once(|| {
            tracing::warn!(
                issuer,
                "`server_user` names an issuer that is neither jwt.issuer nor openid.issuer: \
                 no token logs in as its users until one of them is exactly that"
            );
        });
    }
    Ok(profile)
}
