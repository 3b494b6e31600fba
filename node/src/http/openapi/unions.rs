//! Describes each union a second time, as one object with the fields of all its variants.
//!
//! The clients of OpenAPI Generator cannot decode a `oneOf`, or fail on a variant of a later release. With the command
//! of `docs/guides/phones.md` it drops the `oneOf`, and makes one class of these fields. Other generators use the
//! `oneOf`.

use std::collections::BTreeMap;

use serde_json::{Map, Value, json};

use super::flat::{NamedSchemas, members, properties, target};
use super::schema::with;

pub(super) fn with_all_fields(schemas: &NamedSchemas) -> NamedSchemas {
    let mut all = schemas.clone();
    for schema in all.values_mut() {
        if schema.get("oneOf").is_some() {
            *schema = as_object(schema, schemas);
        }
    }
    all
}

/// A field is required if all variants require it. The others may be null, since Java sends an empty list otherwise.
fn as_object(union: &Value, schemas: &NamedSchemas) -> Value {
    let variants = variants(union, schemas);
    let mut types = BTreeMap::<&str, Vec<Value>>::new();
    for (name, field) in variants.iter().copied().flat_map(properties) {
        types.entry(name).or_default().push(bare_type(field));
    }
    let mut fields = Map::new();
    let mut required = Vec::new();
    for (name, types) in types {
        let field = common_type(&types, schemas);
        if variants.iter().all(|variant| members(variant, "required").contains(&json!(name))) {
            required.push(name);
            fields.insert(name.to_owned(), field);
        } else {
            fields.insert(name.to_owned(), or_null(field));
        }
    }
    let object = with(union.clone(), "type", json!("object"));
    let object = with(object, "properties", Value::Object(fields));
    with(object, "required", json!(required))
}

/// The objects of a union, also those of a union inside it.
fn variants<'a>(schema: &'a Value, schemas: &'a NamedSchemas) -> Vec<&'a Value> {
    let schema = resolved(schema, schemas);
    match members(schema, "oneOf") {
        [] => vec![schema],
        several => several.iter().flat_map(|variant| variants(variant, schemas)).collect(),
    }
}

/// The schema of a field without its description, and without null.
fn bare_type(field: &Value) -> Value {
    let field = members(field, "oneOf").first().unwrap_or(field);
    let mut bare = field.as_object().cloned().unwrap_or_default();
    bare.remove("description");
    if let Some(kind) = members(field, "type").first() {
        bare.insert("type".to_owned(), kind.clone());
    }
    Value::Object(bare)
}

/// Different sets of words, such as the tags of the variants, give any string. Other differences give any value.
fn common_type(types: &[Value], schemas: &NamedSchemas) -> Value {
    let is_string = |field: &Value| resolved(field, schemas).get("type") == Some(&json!("string"));
    match types {
        [first, others @ ..] if others.iter().all(|other| other == first) => first.clone(),
        _ if types.iter().all(is_string) => json!({ "type": "string" }),
        _ => json!({ "description": "Its type depends on the variant." }),
    }
}

fn or_null(field: Value) -> Value {
    if target(&field).is_some() {
        return json!({ "oneOf": [field, { "type": "null" }] });
    }
    match field.get("type").cloned() {
        Some(kind) => with(field, "type", json!([kind, "null"])),
        None => field,
    }
}

fn resolved<'a>(schema: &'a Value, schemas: &'a NamedSchemas) -> &'a Value {
    target(schema).and_then(|name| schemas.get(name)).unwrap_or(schema)
}
