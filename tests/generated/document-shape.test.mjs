// What OpenAPI Generator needs of the document. It reports none of these faults, and writes a broken client instead.
// release/openapi-generator.test.mjs runs the generator itself.

import assert from 'node:assert/strict';
import { before, test } from '../browser/harness.mjs';
import { startNode } from '../browser/node.mjs';
import { routesOf } from './reference/document.mjs';

let document;
let schemas;
before(async () => {
  const node = await startNode();
  try {
    document = await (await fetch(`${node.url}/v1/openapi.json`)).json();
    schemas = document.components.schemas;
  } finally {
    await node.stop();
  }
});

const resolved = (schema) => (schema.$ref ? schemas[schema.$ref.split('/').at(-1)] : schema);
const variantsOf = (schema) => resolved(schema).oneOf?.flatMap(variantsOf) ?? [resolved(schema)];
const unions = () => Object.entries(schemas).filter(([, schema]) => schema.oneOf);

test('no webhook has the tag of a route, whose file it would overwrite', () => {
  const tagsOf = (paths) => new Set(routesOf({ paths }).flatMap(({ tags }) => tags));
  assert.deepEqual([...tagsOf(document.paths).intersection(tagsOf(document.webhooks))], []);
});

test('each union is also an object that has the fields of all variants, and takes a new variant', () => {
  assert.ok(unions().some(([name]) => name === 'Event'));
  for (const [name, union] of unions()) {
    const variants = variantsOf(union);
    const fields = [...new Set(variants.flatMap(({ properties }) => Object.keys(properties)))].sort();
    assert.deepEqual(Object.keys(union.properties ?? {}).sort(), fields, name);
    const shared = fields.filter((field) => variants.every(({ required }) => required.includes(field)));
    assert.deepEqual(union.required, shared, name);
    assert.equal(union.discriminator, undefined, name);
    const tag = union['x-discriminator']?.propertyName;
    if (tag) assert.deepEqual(union.properties[tag], { type: 'string' }, name);
  }
});

// A client of an earlier release fails on a field that it knows with another type.
test('a field has one type in all variants of its union, except the target of an event', () => {
  const untyped = unions().flatMap(([name, { properties }]) =>
    Object.entries(properties)
      .filter(([, field]) => !(field.type || field.$ref || field.oneOf))
      .map(([field]) => `${name}.${field}`),
  );
  assert.deepEqual(untyped, ['Event.target']);
});

test('no schema has the name of what Go declares for another one', () => {
  const declared = Object.keys(schemas).flatMap((name) => [`New${name}`, `Nullable${name}`]);
  const taken = declared.filter((name) => name in schemas);
  assert.deepEqual(taken, []);
});

test('no value of an enum is a member of the enums of Kotlin or Dart, except `name`, which the manual maps', () => {
  const values = Object.values(schemas).flatMap((schema) => schema.enum ?? []);
  const members = values.filter((value) => ['entries', 'ordinal', 'serializer', 'value', 'values'].includes(value));
  assert.deepEqual(members, []);
});
