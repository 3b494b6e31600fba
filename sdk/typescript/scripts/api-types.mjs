// TypeScript types from a node's OpenAPI document: of all operations, all pushes, and what is inside them. Over WebSocket
// the fields of a request stand together, wherever HTTP has them, which generators for HTTP clients cannot express.

const HEAD = "// Operations and pushes, made from a node's /v1/openapi.json: `npm run types`.";
const PRIMITIVES = { string: 'string', integer: 'number', number: 'number', boolean: 'boolean', null: 'null' };
/** What the variants of a union have beside the fields that they all share. */
const KINDS = `type Without<Union, Fields extends PropertyKey> = Union extends unknown ? Omit<Union, Fields> : never;

/** What happened. "The user" is the \`user\` of the event. */
export type EventKind = Without<Event, 'room' | 'seq' | 'at_ms' | 'user'>;

/** The actions that the audit log records. */
export type Act = Without<AuditEntry, 'at_ms' | 'by'>;`;

/** The text of src/api.ts. */
export function apiTypes(document) {
  const { schemas } = document.components;
  const operations = [...operationsOf(document)].sort((one, other) => (one.name < other.name ? -1 : 1));
  const table = object(Object.fromEntries(operations.map(({ name, schema }) => [name, schema])));
  const reads = operations.filter(({ method }) => method === 'get').map(({ name }) => `  '${name}',`);
  const repeatable = operations
    .filter(({ repeatable }) => repeatable)
    .map(({ name, repeatable }) => `  ${name}: ${repeatable === true ? true : `'${repeatable}'`},`);
  return [
    HEAD,
    ...Object.entries(schemas).map(([name, schema]) => declaration(name, schema)),
    KINDS,
    declaration('Operations', { description: 'What a client can ask for, and the answers.', ...table }),
    'export type OperationName = keyof Operations;',
    declaration('Pushes', { description: 'What the server sends on its own.', ...pushes(schemas) }),
    `/** Operations that change nothing. */\nexport const READS: readonly OperationName[] = [\n${reads.join('\n')}\n];`,
    `/** The operations that are safe to retry: always, or if the request has this field. */
export const REPEATABLE: Readonly<Record<string, true | string>> = {\n${repeatable.join('\n')}\n};`,
  ]
    .join('\n\n')
    .concat('\n');
}

const object = (properties, required = Object.keys(properties)) => ({ type: 'object', properties, required });

/** The operations that exist over WebSocket. */
function* operationsOf({ paths }) {
  for (const [method, operation] of Object.values(paths).flatMap((methods) => Object.entries(methods))) {
    if (!operation['x-websocket']) continue;
    const [success] = Object.values(operation.responses);
    const answer = success.content['application/json'].schema;
    const request = requestOf(operation.parameters ?? [], operation.requestBody?.content['application/json'].schema);
    const schema = { description: operation.summary, ...object({ request, answer }) };
    yield { name: operation.operationId, method, repeatable: operation['x-repeatable'], schema };
  }
}

function requestOf(all, body = { properties: {} }) {
  const parameters = all.filter((parameter) => parameter.in !== 'header');
  const fields = Object.fromEntries(parameters.map(({ name, schema }) => [name, schema]));
  const required = parameters.filter((parameter) => parameter.required).map(({ name }) => name);
  // WebSocket has no header that could take its place.
  if (all.some(({ name }) => name === 'Idempotency-Key')) required.push('cid');
  return object({ ...fields, ...body.properties }, [...required, ...(body.required ?? [])]);
}

/** Each push is an object with one key, its name. */
function pushes(schemas) {
  const named = schemas.Push.oneOf.map((variant) => {
    const { properties, description } = schemas[typeOf(variant)];
    const [[name, schema]] = Object.entries(properties);
    return [name, { ...schema, description }];
  });
  return object(Object.fromEntries(named));
}

function declaration(name, schema) {
  const type = typeOf(schema, '');
  const isObject = type.startsWith('{') && type.indexOf('\n}') === type.length - 2;
  return comment(schema, '') + (isObject ? `export interface ${name} ${type}` : `export type ${name} = ${type};`);
}

const comment = ({ description }, indent) =>
  description
    ? `${indent}/** ${description
        .trim()
        .replaceAll('*/', '')
        .replace(/\s*\n\s*/g, ' ')} */\n`
    : '';

/** The schema as a type. Lines after the first are indented. */
function typeOf(schema, indent) {
  const all = (schemas, separator) => {
    const types = [...new Set(schemas.map((each) => typeOf(each, indent)))];
    return types.length === 1 ? types[0] : `(${types.join(separator)})`;
  };
  if (schema.$ref) return schema.$ref.split('/').at(-1);
  if (schema.enum) return schema.enum.map((value) => (value === null ? 'null' : `'${value}'`)).join(' | ');
  if (schema.oneOf) return all(schema.oneOf, ' | ');
  if (Array.isArray(schema.type))
    return all(
      schema.type.map((type) => ({ ...schema, type })),
      ' | ',
    );
  if (schema.type === 'array') return `Array<${typeOf(schema.items, indent)}>`;
  if (schema.type !== 'object') return PRIMITIVES[schema.type] ?? 'unknown';
  if (schema.additionalProperties) return `Record<string, ${typeOf(schema.additionalProperties, indent)}>`;
  const fields = Object.entries(schema.properties ?? {});
  if (fields.length === 0) return 'Record<string, never>';
  return `{\n${fields.map(([name, field]) => fieldOf(name, field, schema, `${indent}  `)).join('\n')}\n${indent}}`;
}

/** The server leaves out an optional field that has no value, and so may clients: its type has no null. */
function fieldOf(name, field, { required = [] }, indent) {
  if (required.includes(name)) return `${comment(field, indent)}${indent}${name}: ${typeOf(field, indent)};`;
  const type = typeOf(withoutNull(field), indent);
  return `${comment(field, indent)}${indent}${name}?: ${type};`;
}

function withoutNull(field) {
  if (Array.isArray(field.type)) return { ...field, type: field.type.filter((type) => type !== 'null') };
  return field.oneOf ? { ...field, oneOf: field.oneOf.filter(({ type }) => type !== 'null') } : field;
}
