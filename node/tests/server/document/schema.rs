//! Whether a value fits a JSON Schema. It knows the keywords that the document has, and panics at others.
//!
//! It is stricter than the standard in one point: a field that the schema does not name is wrong, unless
//! `additionalProperties` allows it. Clients must bear such fields, but this release must not send them.

use std::fmt;

use serde_json::Value;

use super::{DOCUMENT, fields};

#[derive(Debug)]
pub(super) struct Mismatch {
    /// Where in the value, from the inside out.
    place: Vec<String>,
    why: String,
}

impl Mismatch {
    fn inside(mut self, step: impl ToString) -> Self {
        self.place.push(step.to_string());
        self
    }
}

impl fmt::Display for Mismatch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.place.iter().rev().try_for_each(|step| write!(f, "/{step}"))?;
        write!(f, " {}", self.why)
    }
}

pub(super) fn fits(schema: &Value, value: &Value) -> Result<(), Mismatch> {
    for (keyword, wanted) in fields(schema) {
        let at_least = |size: Option<f64>| size.is_none_or(|size| Some(size) >= wanted.as_f64());
        let at_most = |size: Option<f64>| size.is_none_or(|size| Some(size) <= wanted.as_f64());
        let chars = || value.as_str().map(|text| text.chars().count() as f64);
        let items = || value.as_array().map(|items| items.len() as f64);
        let holds = match keyword.as_str() {
            "$ref" => fits(follow(wanted), value).map(|()| true)?,
            "oneOf" => one_of(schema, value)?,
            "items" => {
                let mut items = value.as_array().into_iter().flatten().enumerate();
                items.try_for_each(|(at, item)| fits(wanted, item).map_err(|wrong| wrong.inside(at)))?;
                true
            }
            "type" if wanted == "object" && value.is_object() => fields_fit(schema, value).map(|()| true)?,
            "type" => one_or_more(wanted).iter().any(|kind| is_of(kind, value)),
            "enum" => one_or_more(wanted).contains(value),
            "required" => {
                let is_there = |name: &Value| value.get(name.as_str().unwrap()).is_some();
                !value.is_object() || one_or_more(wanted).iter().all(is_there)
            }
            "propertyNames" => fields(value).all(|(name, _)| fits(wanted, &name.as_str().into()).is_ok()),
            "minimum" => at_least(value.as_f64()),
            "maximum" => at_most(value.as_f64()),
            "minLength" => at_least(chars()),
            "maxLength" => at_most(chars()),
            "minItems" => at_least(items()),
            "maxItems" => at_most(items()),
            // With `type` and `oneOf`.
            "properties" | "additionalProperties" | "x-discriminator" => true,
            "description" | "format" | "default" | "examples" | "deprecated" => true,
            _ => panic!("teach {} the keyword `{keyword}`", file!()),
        };
        if !holds {
            return Err(Mismatch { place: Vec::new(), why: format!("breaks `{keyword}`") });
        }
    }
    Ok(())
}

fn follow(reference: &Value) -> &'static Value {
    let name = reference.as_str().unwrap().strip_prefix("#/components/schemas/").unwrap();
    &DOCUMENT["components"]["schemas"].as_object().unwrap()[name]
}

fn one_of(schema: &Value, value: &Value) -> Result<bool, Mismatch> {
    if let Some(discriminator) = schema.get("x-discriminator") {
        let tag = value[discriminator["propertyName"].as_str().unwrap()].as_str();
        let variant = tag.and_then(|tag| discriminator["mapping"].get(tag));
        return variant.map_or(Ok(false), |variant| fits(follow(variant), value).map(|()| true));
    }
    let variants = one_or_more(&schema["oneOf"]);
    let wrong: Vec<_> = variants.iter().filter_map(|variant| fits(variant, value).err()).collect();
    match variants.len() - wrong.len() {
        // The variant that was meant is the one that fits furthest.
        0 => Err(wrong.into_iter().max_by_key(|wrong| wrong.place.len()).unwrap()),
        fitting => Ok(fitting == 1),
    }
}

fn fields_fit(schema: &Value, object: &Value) -> Result<(), Mismatch> {
    let others = schema.get("additionalProperties").filter(|others| **others != false);
    fields(object).try_for_each(|(name, value)| match schema["properties"].get(name).or(others) {
        Some(field) => fits(field, value).map_err(|wrong| wrong.inside(name)),
        None => Err(Mismatch { place: Vec::new(), why: format!("has the unknown field `{name}`") }),
    })
}

fn is_of(kind: &Value, value: &Value) -> bool {
    match kind.as_str().unwrap() {
        "null" => value.is_null(),
        "boolean" => value.is_boolean(),
        "string" => value.is_string(),
        "number" => value.is_number(),
        "integer" => value.as_f64().is_some_and(|number| number.fract() == 0.0),
        "array" => value.is_array(),
        "object" => value.is_object(),
        other => panic!("there is no type {other}"),
    }
}

fn one_or_more(value: &Value) -> &[Value] {
    value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice)
}
