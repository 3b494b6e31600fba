//! The handlers of the settings that change on the running cluster.

use madang_model::reserved_names::OPERATOR_NAME;
use madang_protocol::accounts::Empty;
use madang_protocol::staff::community::SetCommunity;
use madang_protocol::staff::tunables as json;
use madang_rules::meta::TuningChange;
use madang_service::service::caller::Caller;
use madang_service::service::{ServiceError, TunablesView};

use super::dispatch::Operations;
use crate::push_services::vapid_subject;
use crate::tunables::TunablesReport;

pub(super) async fn list(
    operations: &Operations,
    caller: &Caller,
    _: Empty,
) -> Result<json::TunedSettings, ServiceError> {
    Ok(settings(operations, operations.service.tunables(caller).await?))
}

pub(super) async fn tune(
    operations: &Operations,
    caller: &Caller,
    request: json::TuneSetting,
) -> Result<json::TunedSettings, ServiceError> {
    Ok(settings(operations, operations.service.tune(caller, &request.name, request.value).await?))
}

pub(super) async fn set_community(
    operations: &Operations,
    caller: &Caller,
    request: SetCommunity,
) -> Result<json::TunedSettings, ServiceError> {
    if let Some(contact) = request.push_contact.as_deref().filter(|contact| !contact.is_empty()) {
        let wrong = |why| ServiceError::BadRequest { what: format!("field `push_contact`: {why}") };
        vapid_subject(contact).map_err(wrong)?;
    }
    operations.service.set_community(caller, request).await?;
    Ok(settings(operations, operations.service.tunables(caller).await?))
}

fn settings(operations: &Operations, view: TunablesView) -> json::TunedSettings {
    let change = |TuningChange { at_ms, by, name, from, to }| {
        let by = by.map_or_else(|| OPERATOR_NAME.to_owned(), |user| user.to_string());
        json::SettingChange { at_ms, by, name, from, to }
    };
    json::TunedSettings {
        tunables: TunablesReport::new(&view.tunables).tunables,
        changes: view.changes.into_iter().map(change).collect(),
        configured: operations.service.community(),
    }
}
