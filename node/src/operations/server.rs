//! The handler of `server_user`, which needs the node's issuers. `server_send` is with the other sends.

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
    if !operations.issuers.has(issuer) {
        let what = "field `issuer`: it is neither `jwt.issuer` nor `openid.issuer`, so no token would log in as this user: \
                    set the issuer first, and write it exactly as in the settings";
        return Err(ServiceError::BadRequest { what: what.into() });
    }
    let identity = VouchedIdentity {
        id: VouchedIdentity::id_of(issuer, &subject),
        subject: Some(subject),
        user_name: user,
        display_name: name.map(DisplayName::into_string),
    };
    operations.service.server_user(caller, &identity, custom, may).await
}
