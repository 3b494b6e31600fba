//! The one handler of all operations: reads the request from path, query and body, hands it on, writes the
//! answer.

use std::collections::BTreeMap;
use std::time::Instant;

use actix_web::http::{Method, StatusCode, header};
use actix_web::{HttpRequest, HttpResponse, web};
use madang_model::id::UserId;
use madang_protocol::fields::Secret;
use madang_protocol::operation::{Access, WrittenRequest};
use madang_protocol::{ApiError, ErrorKind, Request, Response, json};
use serde_json::{Map, Value};
use tracing::Instrument;

use super::body::read_body_for;
use super::problem;
use super::problem::HttpRefusal;
use super::route::{ROUTES, Route};
use super::state::HttpState;
use crate::client::{ClientAddress, RequestSource};
use crate::dispatch::ClientCaller;
use crate::telemetry::traces;

/// Fields in paths that are numbers in requests.
const NUMBERS_IN_PATHS: [&str; 1] = ["seq"];

/// The path of sends and history. Actix tries one pattern after the other, which costs more than to refuse a request.
const BUSIEST_PATH: &str = "/v1/rooms/{room}/messages";

/// Registers the busiest path, which must come first.
pub(super) fn first_routes(config: &mut web::ServiceConfig) {
    register(config, ROUTES.iter().filter(|route| route.path == BUSIEST_PATH));
}

/// Registers the other routes of the table.
pub(super) fn routes(config: &mut web::ServiceConfig) {
    register(config, ROUTES.iter().filter(|route| route.path != BUSIEST_PATH));
}

/// Registers these routes, and an answer for the methods that a path does not have.
fn register(config: &mut web::ServiceConfig, routes: impl Iterator<Item = &'static Route>) {
    let mut paths: BTreeMap<&'static str, Vec<&'static Route>> = BTreeMap::new();
    for route in routes {
        paths.entry(route.path).or_default().push(route);
    }
    for (path, routes) in paths {
        let methods = routes.iter().map(|route| match route.method {
            Method::GET => "GET, HEAD",
            ref method => method.as_str(),
        });
        let allowed = methods.collect::<Vec<_>>().join(", ");
        let mut resource = web::resource(path).default_service(web::to(move |request: HttpRequest| {
            let response = problem::method_not_allowed(&request, &allowed);
            async move { response }
        }));
        for route in routes {
            let handler = move |request, body, state| handle(route, request, body, state);
            resource = resource.route(web::method(route.method.clone()).to(handler));
        }
        config.service(resource);
    }
}

async fn handle(
    route: &'static Route,
    request: HttpRequest,
    body: web::Payload,
    state: web::Data<HttpState>,
) -> HttpResponse {
    let started = Instant::now();
    let remote = state.trusted_proxies.client(request.head());
    let span = traces::of_http(&request, route.path);
    let response = match carry_out(route, &request, remote, body, &state).instrument(span.clone()).await {
        Ok(answer) => success(route, &answer),
        Err(refusal) => refusal.answer(),
    };
    let (name, status) = (route.operation.name(), response.status().as_u16());
    span.record("http.response.status_code", status);
    state.metrics.http.observe(name, status, started.elapsed());
    tracing::debug!(operation = name, status, %remote, "http");
    response
}

async fn carry_out(
    route: &'static Route,
    http: &HttpRequest,
    remote: ClientAddress,
    body: web::Payload,
    state: &HttpState,
) -> Result<Response, HttpRefusal> {
    let caller = caller(http, remote)?;
    if route.operation.access() != Access::Public && caller.token.is_none() {
        let message = "this needs a header `Authorization: Bearer <token>`";
        return Err(ApiError::new(ErrorKind::Unauthenticated, message).into());
    }
    let _permit;
    let response = if matches!(route.method, Method::GET | Method::DELETE) {
        _permit = state.admit(route.operation, &caller, http).await?;
        let query = query_fields(http.query_string(), &path_fields(http));
        let request = Request::read_query(route.operation, &query)?;
        state.dispatch.dispatch_written(caller, request, &|| Some(WrittenRequest::Query(query.clone())))
    } else {
        let body = read_body_for(Some(route.operation), http, body, state).await?;
        // After reading, since an unread body would end the connection. Before parsing, which a refusal does not need.
        _permit = state.admit(route.operation, &caller, http).await?;
        let request = Request::read_parsed(route.operation, tree(route, http, &body)?, &body)?;
        let written = || {
            let tree = tree(route, http, &body).ok()?;
            // Only `custom` is read from the body. All else would cross the line twice.
            let body = tree.get("custom").map_or("{}".into(), |_| String::from_utf8_lossy(&body));
            Some(WrittenRequest::Parsed { tree: tree.to_string(), body: body.into_owned() })
        };
        state.dispatch.dispatch_written(caller, request, &written)
    };
    Ok(response.await?)
}

/// All fields of a request with a body.
fn tree(route: &Route, http: &HttpRequest, body: &[u8]) -> Result<Value, ApiError> {
    let mut fields = body_fields(body, path_fields(http))?;
    if route.operation.access() == Access::Ordered && !fields.contains_key("cid") {
        fields.extend(idempotency_key(http).map(|key| ("cid".to_owned(), Value::String(key))));
    }
    Ok(Value::Object(fields))
}

/// Who asks: the token in the header, if there is one.
pub(super) fn caller(http: &HttpRequest, remote: ClientAddress) -> Result<ClientCaller, ApiError> {
    let (source, as_user) = (RequestSource::of(http.headers()), as_user(http)?);
    let Some(value) = http.headers().get(header::AUTHORIZATION) else {
        return Ok(ClientCaller { token: None, remote, source, as_user });
    };
    if value.as_bytes().trim_ascii().eq_ignore_ascii_case(b"bearer") {
        // A client that has no token yet, such as before it logs in.
        return Ok(ClientCaller { token: None, remote, source, as_user });
    }
    let token = value.to_str().ok().and_then(|text| text.split_once(' ')).and_then(|(scheme, token)| {
        let token = token.trim();
        (scheme.eq_ignore_ascii_case("bearer") && !token.is_empty()).then_some(token)
    });
    match token {
        Some(token) => Ok(ClientCaller { token: Some(Secret::new(token)), remote, source, as_user }),
        None => Err(ApiError::new(ErrorKind::Unauthenticated, "Authorization is not `Bearer <token>`")),
    }
}

/// The user in the header `Madang-User`. An empty one is refused: without the header a key has an owner's rights.
fn as_user(http: &HttpRequest) -> Result<Option<UserId>, ApiError> {
    let Some(value) = http.headers().get("Madang-User") else { return Ok(None) };
    let user = UserId::typed(value.to_str().unwrap_or_default());
    user.map(Some).map_err(|error| ApiError::bad_request(format!("header `Madang-User`: {error}")))
}

/// The fields in the path, as actix decoded them; ids have no character that would need more.
fn path_fields(http: &HttpRequest) -> BTreeMap<String, String> {
    http.match_info().iter().map(|(name, value)| (name.to_owned(), value.to_owned())).collect()
}

/// The fields of a request in its query and its path, as one query.
fn query_fields(query: &str, path: &BTreeMap<String, String>) -> String {
    // A form sends the fields that nobody filled in, too.
    let filled = form_urlencoded::parse(query.as_bytes()).filter(|(_, value)| !value.is_empty());
    form_urlencoded::Serializer::new(String::new()).extend_pairs(filled).extend_pairs(path).finish()
}

/// The key by which a repeated request is recognised, for clients that send one with every request.
pub(super) fn idempotency_key(http: &HttpRequest) -> Option<String> {
    let value = http.headers().get("Idempotency-Key")?.to_str().ok()?;
    // By its specification the value is a string in quotes; most clients send it without.
    Some(value.trim().trim_matches('"').to_owned())
}

/// The fields of a request in its body and its path.
fn body_fields(body: &[u8], path: BTreeMap<String, String>) -> Result<Map<String, Value>, ApiError> {
    let wrong = |why: &str| ApiError::bad_request(format!("the body is not a JSON object: {why}"));
    let mut fields = match body {
        [] => Map::new(),
        body => match json::parse_strict(body) {
            Ok(Value::Object(fields)) => fields,
            Ok(_) => return Err(wrong("it does not begin with `{`")),
            Err(error) => return Err(wrong(&error.to_string())),
        },
    };
    for (name, value) in path {
        if fields.contains_key(&name) {
            return Err(ApiError::bad_request(format!("field `{name}` is in the path already")));
        }
        let value = match value.parse::<u64>() {
            Ok(number) if NUMBERS_IN_PATHS.contains(&name.as_str()) => number.into(),
            _ => Value::String(value),
        };
        fields.insert(name, value);
    }
    Ok(fields)
}

fn success(route: &Route, answer: &Response) -> HttpResponse {
    // A repeat has created nothing: the first request did.
    let status = if answer.summary().is_repeat { 200 } else { route.status };
    match serde_json::to_vec(answer) {
        Ok(body) => HttpResponse::build(StatusCode::from_u16(status).unwrap_or_default())
            .insert_header((header::CACHE_CONTROL, "no-store"))
            .content_type("application/json")
            .body(body),
        Err(error) => {
            tracing::error!(operation = route.operation.name(), %error, "an answer could not be written");
            problem::answer(ApiError::new(ErrorKind::Internal, "the answer could not be written"))
        }
    }
}
