//! Tests that compare the tables in the code with those in `docs/protocol.md`, and check the form of the OpenAPI
//! document. `tests/generated/reference.test.mjs` compares that document with the API reference.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use madang_protocol::{ErrorKind, Operation};
use serde_json::Value;

use super::openapi::schemas;
use super::{ROUTES, document};

/// The page on connections: errors, pushes, close codes.
const PROTOCOL: &str = "protocol.md";

fn page(name: &str) -> String {
    std::fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs").join(name)).unwrap()
}

/// The rows of all markdown tables whose header starts with `first`, split into cells.
fn rows(page: &str, first: &str) -> Vec<Vec<String>> {
    let cells = |line: &str| -> Vec<String> {
        line.trim().trim_matches('|').split('|').map(|cell| cell.trim().to_owned()).collect()
    };
    let mut found = Vec::new();
    let mut inside = false;
    for line in page.lines() {
        if !line.starts_with('|') {
            inside = false;
            continue;
        }
        let row = cells(line);
        if row[0] == first {
            inside = true;
        } else if inside && !row[0].starts_with("---") {
            found.push(row);
        }
    }
    found
}

fn unquoted(cell: &str) -> String {
    cell.trim_matches('`').to_owned()
}

#[test]
fn the_error_table_is_the_one_of_the_protocol() {
    let written: Vec<_> = rows(&page(PROTOCOL), "code").into_iter().filter(|row| row.len() == 5).collect();
    let ours: Vec<Vec<String>> = ErrorKind::ALL
        .iter()
        .map(|kind| {
            let temporary = if kind.is_temporary() { "yes" } else { "no" };
            vec![
                kind.code().to_string(),
                kind.name().to_owned(),
                kind.http_status().to_string(),
                temporary.to_owned(),
            ]
        })
        .collect();
    let theirs: Vec<Vec<String>> = written.iter().map(|row| row[..4].to_vec()).collect();
    assert_eq!(ours, theirs);
}

#[test]
fn every_operation_that_is_not_for_a_connection_has_exactly_one_route() {
    let routed: Vec<_> = ROUTES.iter().map(|route| route.operation).collect();
    let is_for_connections = |op: &Operation| op.chapter() == "Connecting";
    let all: Vec<_> = Operation::ALL.iter().copied().filter(|op| !is_for_connections(op)).collect();
    assert_eq!(routed, all);
}

#[test]
fn the_openapi_document_has_every_operation_with_the_fields_of_the_protocol() {
    let document = document();
    assert!(document["openapi"].as_str().unwrap().starts_with("3.1"));
    for route in ROUTES {
        let (name, request) = (route.operation.name(), serde_json::json!(route.operation.request_schema()));
        let operation = &document["paths"][route.path][route.method.as_str().to_lowercase()];
        assert_eq!(operation["operationId"], name);
        assert!(operation["responses"][route.status.to_string()].is_object(), "{name}");

        let parameters = operation["parameters"].as_array().into_iter().flatten();
        let (headers, parameters): (Vec<_>, Vec<_>) = parameters.partition(|each| each["in"] == "header");
        let mut ours = fields(&operation["requestBody"]["content"]["application/json"]["schema"]);
        ours.extend(parameters.iter().map(|each| (each["name"].as_str().unwrap(), each["required"] == true)));
        if headers.iter().any(|each| each["name"] == "Idempotency-Key") {
            ours.insert("cid", true);
        }
        assert_eq!(ours, fields(&request), "{name}");
    }
}

/// The fields of an object's schema, and whether each is required.
fn fields(schema: &Value) -> BTreeMap<&str, bool> {
    let is_required =
        |name: &str| schema["required"].as_array().is_some_and(|all| all.contains(&name.into()));
    let names = schema["properties"].as_object().into_iter().flat_map(|fields| fields.keys());
    names.map(|name| (name.as_str(), is_required(name))).collect()
}

#[test]
fn every_schema_that_the_openapi_document_refers_to_is_in_it() {
    let document = document();
    let text = document.to_string();
    let refs: BTreeSet<&str> =
        text.split("#/components/schemas/").skip(1).filter_map(|rest| rest.split('"').next()).collect();
    assert!(refs.contains("Problem") && refs.contains("EventMessage"));
    for name in refs {
        assert!(document["components"]["schemas"][name].is_object(), "{name}");
    }
}

#[test]
fn types_of_the_openapi_document_never_share_a_name() {
    let mut known = BTreeMap::new();
    for (name, schema) in schemas() {
        let schema = serde_json::to_value(schema).unwrap();
        assert_eq!(known.entry(name.clone()).or_insert_with(|| schema.clone()), &schema, "{name}");
    }
    // Nor has a variant, or a schema that is written by hand, taken the place of one.
    let document = document();
    for (name, schema) in known.iter().filter(|(name, _)| !["EventKind", "Act"].contains(&name.as_str())) {
        assert_eq!(document["components"]["schemas"][name]["description"], schema["description"], "{name}");
    }
}

fn follow<'a>(document: &'a Value, reference: &Value) -> &'a Value {
    document.pointer(reference.as_str().unwrap().trim_start_matches('#')).unwrap()
}

#[test]
fn each_variant_in_the_openapi_document_is_a_named_flat_object_that_may_gain_fields() {
    let document = document();
    let schemas = &document["components"]["schemas"];
    assert!(!document.to_string().contains("allOf"));
    assert!(!schemas.to_string().contains(r#""additionalProperties":false"#));
    let unions = [("Content", "type", "image"), ("Event", "kind", "message"), ("AuditEntry", "act", "room")];
    for (name, tag, example) in unions {
        let (union, mapping) = (&schemas[name], &schemas[name]["x-discriminator"]["mapping"]);
        assert_eq!(union["x-discriminator"]["propertyName"], tag);
        assert!(mapping[example].is_string(), "{name}");
        assert_eq!(mapping.as_object().unwrap().len(), union["oneOf"].as_array().unwrap().len());
        for (word, reference) in mapping.as_object().unwrap() {
            assert_eq!(follow(&document, reference)["properties"][tag]["enum"], serde_json::json!([word]));
        }
    }
    let required = schemas["EventMessage"]["required"].as_array().unwrap();
    assert!(["kind", "seq", "text"].iter().all(|field| required.contains(&Value::from(*field))));
    assert_eq!(schemas["PushHead"]["properties"]["head"]["$ref"], "#/components/schemas/PushHeadData");
}

#[test]
fn the_openapi_document_has_the_pushes_of_the_protocol() {
    let document = document();
    let pushes = document["components"]["schemas"]["Push"]["oneOf"].as_array().unwrap();
    let ours: BTreeSet<_> =
        pushes.iter().map(|push| follow(&document, &push["$ref"])["required"][0].as_str().unwrap()).collect();
    let page = page(PROTOCOL);
    let written: Vec<_> = rows(&page, "push").iter().map(|row| unquoted(&row[0])).collect();
    assert_eq!(ours, written.iter().map(String::as_str).collect());
}

/// Generated clients name their modules after the tags.
#[test]
fn the_tags_of_the_openapi_document_stay_the_same() {
    let document = document();
    let tags = document["tags"].as_array().unwrap();
    let names: Vec<_> = tags.iter().map(|tag| tag["name"].as_str().unwrap()).collect();
    assert_eq!(
        names.join(", "),
        "Connecting, Accounts, Rooms, Keeping rooms, Crowds, Messages, Files and search, People, Notifications, Safety, \
         Bots and webhooks, Presence and typing, Server keys, Buttons and commands, One webhook for all rooms, \
         Live messages, Secret rooms, Operators, Posts to programs"
    );
    for route in ROUTES {
        let is_chapter =
            |tag: &&Value| tag.get("description").unwrap_or(&tag["name"]) == route.operation.chapter();
        let operation = &document["paths"][route.path][route.method.as_str().to_lowercase()];
        assert_eq!(operation["tags"], serde_json::json!([tags.iter().find(is_chapter).unwrap()["name"]]));
    }
}

#[test]
fn the_openapi_document_says_what_a_retry_is_answered_and_what_needs_no_token() {
    let document = document();
    for path in ["/v1/rooms/{room}/messages", "/v1/rooms/{room}/forwards"] {
        let answers = &document["paths"][path]["post"]["responses"];
        assert!(answers["201"]["content"].is_object(), "{path}");
        let schema = |status: &str| &answers[status]["content"]["application/json"]["schema"];
        assert_eq!(schema("200"), schema("201"), "{path}");
    }
    assert_eq!(document["paths"]["/v1/login"]["post"]["security"], serde_json::json!([]));
    assert_eq!(document["paths"]["/v1/me"]["get"]["security"], serde_json::json!([{ "token": [] }]));
    assert_eq!(document["servers"], serde_json::json!([{ "url": "/" }]));
}
