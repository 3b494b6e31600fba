// Makes the files of the API reference. A page in docs/api begins with a written introduction, which is kept; all that
// follows `MARK` is generated.

import { readFile } from 'node:fs/promises';
import { STATUS_CODES } from 'node:http';
import { httpRequest, isOperation, JSON_TYPE, routesOf } from './document.mjs';
import { Schemas, table } from './schemas.mjs';

export const ROOT = new URL('../../../', import.meta.url);
const MARK = '<!-- `make docs` generates the rest of this page from the comments in node/protocol. -->';
const LINE_MAX = 110;
/** Operations whose page is not that of their tag. The tag must stay: generated clients name their modules after it. */
const MOVED_TO = { set_my_room: 'Rooms', sections: 'Rooms', set_sections: 'Rooms', unread: 'Messages' };
/** The general meaning of an error whose name says as much. A condition follows the name without a colon. */
const OBVIOUS_MEANING = /(?<=^- `(?:forbidden|not_found)`):.*/gm;

/** Resolves with the text of each file, by its path from the root of the repository. */
export async function referenceFiles({ document, examples }) {
  const schemas = new Schemas(document);
  const routes = routesOf(document);
  const files = new Map([['node/src/http/openapi/examples.json', `${formatJson(examples)}\n`]]);
  async function addPage(title, parts) {
    const path = `docs/api/${title.toLowerCase().replaceAll(' ', '-')}.md`;
    const old = await readFile(new URL(path, ROOT), 'utf8').catch(() => `# API: ${title}`);
    files.set(path, `${[old.split(MARK)[0].trim(), MARK, ...parts].join('\n\n')}\n`);
  }
  // Operations are listed in the order of the scenario, which is an order in which they can be called.
  const ordered = Object.keys(examples).map((name) => routes.find(({ operationId }) => operationId === name));
  // A response's fields are shown with its operation, unless something else has the same type.
  const text = JSON.stringify(document);
  const isShared = ({ $ref }) => text.indexOf(`"${$ref}"`) !== text.lastIndexOf(`"${$ref}"`);
  for (const { name, description: title = name } of document.tags) {
    const operations = ordered.filter(({ operationId, tags }) => (MOVED_TO[operationId] ?? tags[0]) === name);
    if (operations.length === 0) continue;
    const others = routes.filter((route) => route.tags.includes(name) && !isOperation(route));
    const entries = operations.flatMap((route) => entry(route, examples[route.operationId], schemas, isShared));
    await addPage(title, [...overview(operations, others), ...entries]);
  }
  schemas.link({ $ref: 'UploadedFile' });
  await addPage('Types', schemas.sections());
  return files;
}

function overview(operations, others) {
  const http = ({ method, path }) => `\`${method} ${path}\``;
  const link = ({ operationId: name }) => `[\`${name}\`](#${name})`;
  const common = operations[0].responses.default['x-errors'].map((name) => `\`${name}\``).join(', ');
  const rows = operations.map((route) => [link(route), http(route), route.summary]);
  const otherRows = others.map((route) => [http(route), route.summary]);
  return [
    '## Operations',
    table(['operation', 'HTTP', 'summary'], rows),
    ...(others.length > 0 ? ['These routes exist only over HTTP:', table(['route', 'summary'], otherRows)] : []),
    `A field with \`?\` is optional. Besides its own errors, every operation can return ${common}. ` +
      'See the [rules for all operations](../operations.md#rules-for-all-operations).',
  ];
}

function entry(route, example, schemas, isShared) {
  const statuses = Object.entries(route.responses);
  const [status, { content }] = statuses.findLast(([status]) => status < 300);
  const response = content[JSON_TYPE].schema;
  const request = requestSchema(route);
  const hasFields = (schema) => Object.keys(schemas.resolve(schema).properties ?? {}).length > 0;
  const responseFields = () =>
    isShared(response) ? ` ${schemas.link(response)}` : `\n\n${schemas.fields(schemas.resolve(response))}`;
  const errors = statuses
    .filter(([status]) => status >= 400)
    .map(([status, { description }]) =>
      description.replace(OBVIOUS_MEANING, '').replace(/^- `\w+`/gm, `$& (${status})`),
    );
  const canBeRetry = status !== '200' && route.responses[200];
  const keyNote = route.parameters?.some(isIdempotencyKey)
    ? ' The header `Idempotency-Key` can take the place of `cid`.'
    : '';
  return [
    `### \`${route.operationId}\``,
    route.summary,
    route.description,
    retryNote(route),
    exchange(route, example, status),
    canBeRetry && `A retry returns the status 200.${keyNote}`,
    hasFields(request) && `**Request:**\n\n${schemas.fields(request)}`,
    hasFields(response) && `**Response:**${responseFields()}`,
    errors.length > 0 && `**Errors:**\n\n${errors.join('\n')}`,
  ].filter(Boolean);
}

/** The rules for all operations say it of every `GET`. */
function retryNote({ method, 'x-repeatable': repeatable }) {
  if (!repeatable || method === 'GET') return null;
  return `It is safe to retry${repeatable === true ? '' : ` if it has a \`${repeatable}\``}.`;
}

const isIdempotencyKey = ({ name }) => name === 'Idempotency-Key';

/** All fields of a request as one object, as WebSocket has them. */
function requestSchema({ parameters = [], requestBody }) {
  const body = requestBody?.content[JSON_TYPE].schema ?? {};
  const fields = parameters.filter((parameter) => parameter.in !== 'header');
  const required = fields.filter(({ required }) => required).map(({ name }) => name);
  if (parameters.some(isIdempotencyKey)) required.push('cid');
  return {
    properties: { ...Object.fromEntries(fields.map(({ name, schema }) => [name, schema])), ...body.properties },
    required: [...required, ...(body.required ?? [])],
  };
}

function exchange(route, { caller, request, response }, status) {
  const { target, body } = httpRequest(route, request);
  const head = [`${route.method} ${target}`, ...(caller ? [`Authorization: Bearer <${caller}>`] : [])].join('\n');
  const parts = [head, body && formatJson(body), `HTTP/1.1 ${status} ${STATUS_CODES[status]}`, formatJson(response)];
  return `\`\`\`http\n${parts.filter(Boolean).join('\n\n')}\n\`\`\``;
}

/** JSON in which each object and list is on one line if it fits. `used` is the length of what precedes it there. */
function formatJson(value, indent = '', used = 0) {
  const line = JSON.stringify(value);
  if (typeof value !== 'object' || value === null || used + line.length <= LINE_MAX) return line;
  const isList = Array.isArray(value);
  const items = Object.entries(value).map(([key, item]) => {
    const start = `${indent}  ${isList ? '' : `"${key}":`}`;
    return start + formatJson(item, `${indent}  `, start.length);
  });
  return `${isList ? '[' : '{'}\n${items.join(',\n')}\n${indent}${isList ? ']' : '}'}`;
}
