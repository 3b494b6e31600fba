//! The JSON Schema of one line, made from the types.

use serde_json::{Map, Value, json};
use utoipa::ToSchema;

use super::lines::{BanLine, BlockLine, HeaderLine, MemberLine, MessageLine, RoomLine, UserLine};

/// The schema, as `docs/transfer.schema.json` has it.
pub fn json_schema() -> String {
    let mut definitions = Map::new();
    let lines = [
        line::<HeaderLine>("madang", &mut definitions),
        line::<UserLine>("user", &mut definitions),
        line::<BlockLine>("block", &mut definitions),
        line::<RoomLine>("room", &mut definitions),
        line::<MemberLine>("member", &mut definitions),
        line::<BanLine>("ban", &mut definitions),
        line::<MessageLine>("message", &mut definitions),
    ];
    let schema = json!({
        "$schema": "https://json-schema.org/draft/2020-12/schema",
        "title": "One line of a file of `madang export` or for `madang import`",
        "oneOf": lines,
        "$defs": definitions,
    });
    format!("{schema:#}\n").replace("#/components/schemas/", "#/$defs/")
}

/// The schema of a line with its field `type`. Adds those that it refers to.
fn line<T: ToSchema>(name: &str, definitions: &mut Map<String, Value>) -> Value {
    let mut named = Vec::new();
    T::schemas(&mut named);
    definitions.extend(named.into_iter().map(|(name, schema)| (name, json!(schema))));

    let mut schema = json!(T::schema());
    if let Some(Value::Object(properties)) = schema.get_mut("properties") {
        properties.insert("type".to_owned(), json!({ "const": name }));
    }
    if let Some(Value::Array(required)) = schema.get_mut("required") {
        required.insert(0, json!("type"));
    }
    schema
}
