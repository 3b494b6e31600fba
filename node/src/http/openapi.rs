//! The OpenAPI 3.1 document. Its schemas come from the types, in the form that [`flat`] gives them, and its operations
//! from their table. The other routes ([`files`], [`pushes`], [`programs`], [`operators`]) are described by hand. The
//! tests of the server check all that they send and receive against it.

mod endpoint;
mod files;
mod flat;
mod operators;
mod programs;
mod pushes;
mod row_comment;
mod schema;
mod unions;

use std::collections::BTreeMap;

use actix_web::http::Method;
use madang_protocol::accounts::{Connect, RenewToken};
use madang_protocol::error::Problem;
use madang_protocol::files::UploadedFile;
use madang_protocol::operation::{Access, KeyRule, Schemas};
use madang_protocol::{ErrorKind, Operation, Push};
use serde_json::{Map, Value, json};
use utoipa::ToSchema;
use utoipa::openapi::{RefOr, Schema};

use super::RoomsReport;
use super::route::{ROUTES, Route};
use super::stream::Polled;
use crate::tunables::TunablesReport;
use endpoint::{ApiExample, Endpoint, JSON};
use madang_protocol::watching::{FollowRooms, Watch, Watching};
use row_comment::{COMMON_ERRORS, RowComment};
use schema::{named, object, text};

const ABOUT: &str = "The client API over HTTP. The operations with `x-websocket` also exist over WebSocket at \
    `/v1/ws`, which begins with `Connect` and also delivers each `Push`. Those with `x-repeatable` are safe to retry: \
    always if it is `true`, or else with the field that it names. Later releases may add fields to responses, \
    and kinds of events and pushes. Log in, put the token into *Authorize*, and try it out.";

/// An example for each operation, by its name. `make docs` records them from a running node.
const EXAMPLES: &str = include_str!("openapi/examples.json");

/// The document.
pub fn document() -> Value {
    let mut examples: BTreeMap<String, ApiExample> = serde_json::from_str(EXAMPLES).unwrap_or_default();
    let operations = ROUTES.iter().map(|route| operation(route, examples.remove(route.operation.name())));
    let others = [files::endpoints(), pushes::endpoints(), programs::endpoints(), operators::endpoints()];
    let endpoints = operations.chain(others.into_iter().flatten());
    let derived: Map<_, _> = schemas().into_iter().map(|(name, schema)| (name, json!(schema))).collect();
    let mut schemas = flat::flatten(&derived);
    let written = [pushes::schemas(), programs::schemas(), operators::schemas()];
    schemas.extend(written.into_iter().flatten().map(|(name, schema)| (name.to_owned(), schema)));
    let mut chapters: Vec<_> = Operation::ALL.iter().map(|operation| operation.chapter()).collect();
    chapters.dedup();
    chapters.extend([operators::CHAPTER, programs::POSTS]);
    let bearer = |about| json!({ "type": "http", "scheme": "bearer", "description": about });
    json!({
        "openapi": "3.1.0",
        "info": { "title": "madang", "version": env!("CARGO_PKG_VERSION"), "description": ABOUT },
        // The node that serves the document.
        "servers": [{ "url": "/" }],
        "tags": chapters.into_iter().map(tag).collect::<Vec<_>>(),
        "paths": by_path(endpoints),
        "webhooks": by_path(programs::webhooks()),
        "components": {
            "schemas": unions::with_all_fields(&schemas),
            "securitySchemes": {
                (endpoint::TOKEN): bearer("The token of a session or a bot, or a server key."),
                (operators::SECRET): bearer("The cluster's secret (`peer.secret`)."),
            },
        },
    })
}

fn tag(chapter: &'static str) -> Value {
    match endpoint::tag(chapter) {
        name if name == chapter => json!({ "name": name }),
        name => json!({ "name": name, "description": chapter }),
    }
}

fn by_path(endpoints: impl IntoIterator<Item = Endpoint>) -> BTreeMap<&'static str, Map<String, Value>> {
    let mut paths = BTreeMap::<_, Map<_, _>>::new();
    for endpoint in endpoints {
        paths.entry(endpoint.path).or_default().insert(endpoint.method.to_lowercase(), json!(endpoint));
    }
    paths
}

/// All schemas that types derive, some of them several times.
pub(crate) fn schemas() -> Schemas {
    let mut schemas = Schemas::new();
    for operation in Operation::ALL {
        operation.collect_schemas(&mut schemas);
        schemas.push(operation.response_schema());
    }
    add::<Problem>(&mut schemas);
    add::<UploadedFile>(&mut schemas);
    add::<Connect>(&mut schemas);
    add::<RenewToken>(&mut schemas);
    add::<Watch>(&mut schemas);
    add::<Watching>(&mut schemas);
    add::<FollowRooms>(&mut schemas);
    add::<Push>(&mut schemas);
    add::<Polled>(&mut schemas);
    add::<RoomsReport>(&mut schemas);
    add::<TunablesReport>(&mut schemas);
    schemas
}

fn add<T: ToSchema>(schemas: &mut Schemas) {
    schemas.push((T::name().into_owned(), T::schema()));
    T::schemas(schemas);
}

fn operation(route: &'static Route, example: Option<ApiExample>) -> Endpoint {
    let (operation, comment) = (route.operation, RowComment::of(route.operation));
    let response = [(JSON, named(&operation.response_schema().0))];
    let mut endpoint = Endpoint::of_operation(route).about(operation.chapter(), &comment.summary).returns(
        route.status,
        "done",
        response.clone(),
    );
    endpoint = match operation.access() {
        Access::Public => endpoint.public(),
        Access::Session => endpoint,
        Access::Ordered => endpoint
            .header("Idempotency-Key?", text("The `cid`, if the body has none. One of them is needed.")),
    };
    if operation.access() == Access::Ordered || matches!(operation, Operation::Commit | Operation::SecretSend)
    {
        endpoint =
            endpoint.returns(200, "a retry: the response to the first request, with `dup: true`", response);
    }
    if operation.key_rule() != KeyRule::Refused {
        endpoint = endpoint.for_named_user();
    }
    endpoint = add_errors(add_fields(endpoint, route), &comment).described(comment.description);
    match example {
        Some(example) => endpoint.with_example(route.status, example),
        None => endpoint,
    }
}

/// Adds a response for each status that the operation's errors have, with a list of them.
fn add_errors(endpoint: Endpoint, comment: &RowComment) -> Endpoint {
    let mut by_status = BTreeMap::<u16, (Vec<ErrorKind>, Vec<String>)>::new();
    for (kind, sentence) in comment.errors() {
        let (kinds, list) = by_status.entry(kind.http_status()).or_default();
        kinds.push(kind);
        list.push(format!("- {sentence}"));
    }
    let endpoint = endpoint.fails("default", "an error that every operation can return", &COMMON_ERRORS);
    by_status
        .into_iter()
        .fold(endpoint, |endpoint, (status, (kinds, list))| endpoint.fails(status, &list.join("\n"), &kinds))
}

/// Spreads the fields of the request over path, query and body.
fn add_fields(mut endpoint: Endpoint, route: &Route) -> Endpoint {
    let RefOr::T(Schema::Object(fields)) = route.operation.request_schema() else { return endpoint };
    let mut body = Vec::new();
    for (name, schema) in fields.properties {
        let may_be_header = name == "cid" && route.operation.access() == Access::Ordered;
        let is_required = fields.required.contains(&name) && !may_be_header;
        let (marked, schema) = (if is_required { name.clone() } else { format!("{name}?") }, json!(schema));
        if route.path.contains(&format!("{{{name}}}")) {
            endpoint = endpoint.in_path(&name, schema);
        } else if matches!(route.method, Method::GET | Method::DELETE) {
            endpoint = endpoint.query(&marked, schema);
        } else {
            body.push((marked, schema));
        }
    }
    if body.is_empty() {
        return endpoint;
    }
    let may_be_absent = body.iter().all(|(name, _)| name.ends_with('?'));
    let body = [(JSON, schema::closed(object("", body)))];
    if may_be_absent { endpoint.may_take(body) } else { endpoint.takes(body) }
}
