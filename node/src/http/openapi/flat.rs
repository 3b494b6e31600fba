//! Gives derived schemas the form that generators of clients understand.
//!
//! Serde's `flatten` and tagged enums derive `allOf` and `oneOf` inside each other. Generators fail on that, and a part
//! that refuses unknown fields refuses those of the other parts. Afterwards a schema is one flat object, or a `oneOf` of
//! named flat objects: `Event` of `EventMessage`, `EventJoined` and so on. None refuses unknown fields, since responses
//! gain fields in later releases.

use serde_json::{Map, Value, json};

use super::schema::{NAMED, named, with};

/// Schemas by name.
pub(super) type NamedSchemas = Map<String, Value>;

pub(super) fn flatten(derived: &NamedSchemas) -> NamedSchemas {
    let parts = derived.values().flat_map(|schema| members(schema, "allOf"));
    let parts: Vec<&str> = parts.filter_map(target).collect();
    let mut flat = NamedSchemas::new();
    for (name, schema) in derived {
        match <[Value; 1]>::try_from(shapes(schema, derived)) {
            Ok([only]) => drop(flat.insert(name.clone(), only)),
            // Its variants are in those of the whole, as the kinds of `EventKind` are in `Event`.
            Err(_) if parts.contains(&name.as_str()) => {}
            Err(variants) => {
                let union = described_as(union(name, variants, &mut flat), schema);
                flat.insert(name.clone(), union);
            }
        }
    }
    flat
}

/// The flat schemas of which a value has one.
fn shapes(schema: &Value, derived: &NamedSchemas) -> Vec<Value> {
    let found = if let Some(schema) = target(schema).and_then(|name| derived.get(name)) {
        shapes(schema, derived)
    } else if schema.get("oneOf").is_some() {
        members(schema, "oneOf").iter().flat_map(|variant| shapes(variant, derived)).collect()
    } else if schema.get("allOf").is_some() {
        members(schema, "allOf").iter().fold(vec![json!({})], |wholes, part| {
            let parts = shapes(part, derived);
            wholes.iter().flat_map(|whole| parts.iter().map(|part| merged(whole, part))).collect()
        })
    } else {
        let mut open = schema.as_object().cloned().unwrap_or_default();
        open.retain(|keyword, value| keyword != "additionalProperties" || *value != false);
        vec![Value::Object(open)]
    };
    match <[Value; 1]>::try_from(found) {
        Ok([only]) => vec![described_as(only, schema)],
        Err(variants) => variants,
    }
}

/// An object with the fields of both.
fn merged(one: &Value, other: &Value) -> Value {
    let properties: Map<_, _> = [one, other].into_iter().flat_map(properties).map(owned).collect();
    let required = [members(one, "required"), members(other, "required")].concat();
    let both = json!({ "type": "object", "properties": properties, "required": required });
    described_as(described_as(both, other), one)
}

/// Puts each variant into `flat` under a name of its own, and returns the `oneOf` of them.
fn union(name: &str, variants: Vec<Value>, flat: &mut NamedSchemas) -> Value {
    let is_tag = |field: &&String| variants.iter().all(|variant| constant(variant, field).is_some());
    let tag = variants.iter().flat_map(properties).map(|(field, _)| field).find(is_tag).cloned();
    let (mut one_of, mut mapping) = (Vec::new(), Map::new());
    for mut variant in variants {
        // Without a tag, a variant is an object whose only field is its name.
        let word = match &tag {
            Some(tag) => constant(&variant, tag),
            None => members(&variant, "required").first().and_then(Value::as_str),
        };
        let word = word.unwrap_or_default().to_owned();
        let variant_name = format!("{name}{}", capitalised(&word));
        let inner = variant.pointer_mut(&format!("/properties/{word}"));
        if let Some(inner) = inner.filter(|inner| tag.is_none() && inner.get("properties").is_some()) {
            let inner_name = format!("{variant_name}Data");
            let inner = std::mem::replace(inner, named(&inner_name));
            flat.insert(inner_name, inner);
        }
        one_of.push(named(&variant_name));
        mapping.insert(word, json!(format!("{NAMED}{variant_name}")));
        flat.insert(variant_name, variant);
    }
    match tag {
        // With a standard `discriminator`, OpenAPI Generator makes a Kotlin interface that nothing implements.
        Some(tag) => {
            json!({ "oneOf": one_of, "x-discriminator": { "propertyName": tag, "mapping": mapping } })
        }
        None => json!({ "oneOf": one_of }),
    }
}

/// The only value that a field can have.
fn constant<'a>(object: &'a Value, field: &str) -> Option<&'a str> {
    match members(object.get("properties")?.get(field)?, "enum") {
        [only] => only.as_str(),
        _ => None,
    }
}

fn described_as(schema: Value, other: &Value) -> Value {
    match other.get("description") {
        Some(description) => with(schema, "description", description.clone()),
        None => schema,
    }
}

/// The name of the schema that a reference leads to.
pub(super) fn target(reference: &Value) -> Option<&str> {
    reference.get("$ref")?.as_str()?.strip_prefix(NAMED)
}

pub(super) fn members<'a>(schema: &'a Value, keyword: &str) -> &'a [Value] {
    schema.get(keyword).and_then(Value::as_array).map_or(&[], Vec::as_slice)
}

pub(super) fn properties(object: &Value) -> impl Iterator<Item = (&String, &Value)> {
    object.get("properties").and_then(Value::as_object).into_iter().flatten()
}

fn owned((name, schema): (&String, &Value)) -> (String, Value) {
    (name.clone(), schema.clone())
}

/// `RoomAdded` for `room_added`.
fn capitalised(words: &str) -> String {
    let word = |word: &str| match word.split_at_checked(1) {
        Some((first, rest)) => first.to_ascii_uppercase() + rest,
        None => word.to_owned(),
    };
    words.split('_').map(word).collect()
}
