// The Python package's api.py from a node's OpenAPI document: a line for each type, and a method for each operation.

import { isOperation, JSON_TYPE, routesOf } from './reference/document.mjs';

export const PYTHON_API = new URL('../../sdk/python/src/madang/api.py', import.meta.url);

const HEAD = `"""Types and calls, made from a node's /v1/openapi.json by \`make docs\`. docs/api describes their fields."""

# mypy: disable-error-code="no-any-return"

from abc import ABC, abstractmethod
from typing import Any, Literal, NotRequired, TypeAlias, TypedDict
`;
const CLASS = `

class Calls(ABC):
    """The operations. Fields of the path are positional, and a field that is None is left out."""

    @abstractmethod
    async def _call(self, operation: str, method: str, path: str, arguments: dict[str, Any]) -> Any: ...`;
/** What the package needs besides the types of operations. */
const ROOTS = ['Connected', 'RoomEventsPost', 'RoomUnreadPost', 'ReportPost', 'UploadedFile'];
const PRIMITIVES = { string: 'str', integer: 'int', number: 'float', boolean: 'bool', null: 'None' };
/** A field of such a name gets a `_`. */
const KEYWORDS = new Set('and as async class for from global if import in is not or pass with'.split(' '));

export function pythonApi(document) {
  const { schemas } = document.components;
  const declared = new Map();
  // An alias comes after those that it uses. The fields of a TypedDict are in quotes, and need no order.
  const named = (name) => {
    if (declared.has(name)) return name;
    declared.set(name, '');
    const line = declaration(name, schemas[name], named);
    declared.delete(name);
    declared.set(name, line);
    return name;
  };
  const routes = routesOf(document).filter(isOperation);
  routes.sort((one, other) => (one.operationId < other.operationId ? -1 : 1));
  const methods = routes.map((route) => method(route, named));
  ROOTS.forEach(named);
  const lines = [...declared.values()];
  const isAlias = (line) => /^\w+: TypeAlias/.test(line);
  const types = [...lines.filter((line) => !isAlias(line)).sort(), '', ...lines.filter(isAlias)];
  const version = `__version__ = "${document.info.version}"\n`;
  const calls = [CLASS, ...methods].join('\n');
  return `${[HEAD, version, ...types, repeatable(routes), calls, withoutAsync(calls)].join('\n')}\n`;
}

const withoutAsync = (calls) =>
  calls
    .replace('class Calls', 'class SyncCalls')
    .replace(/^( +)async def /gm, '$1def ')
    .replace(/^( +)return await /gm, '$1return ');

function repeatable(routes) {
  const always = routes.filter((route) => route['x-repeatable'] === true).map((route) => `"${route.operationId}"`);
  const withField = routes
    .filter((route) => typeof route['x-repeatable'] === 'string')
    .map((route) => `"${route.operationId}": "${route['x-repeatable']}"`);
  return `
REPEATABLE = frozenset({${always.join(', ')}})
"""The operations that are safe to retry."""
REPEATABLE_WITH = {${withField.join(', ')}}
"""These are safe to retry if the request has that field."""`;
}

function declaration(name, schema, named) {
  const fields = Object.entries(schema.properties ?? {});
  if (schema.oneOf || fields.length === 0) return `${name}: TypeAlias = ${typeOf(schema, named)}`;
  const quoted = (type) => (/\b(?!Literal|Any|None)[A-Z]/.test(type.replace(/'.*?'/g, '')) ? `"${type}"` : type);
  const entries = fields.map(([field, inner]) =>
    schema.required?.includes(field)
      ? `"${field}": ${quoted(typeOf(inner, named))}`
      : `"${field}": NotRequired[${quoted(withoutNone(typeOf(inner, named)))}]`,
  );
  return `${name} = TypedDict("${name}", {${entries.join(', ')}})`;
}

function method({ operationId, method, path, summary, parameters = [], requestBody, responses }, named) {
  const body = requestBody?.content[JSON_TYPE].schema ?? {};
  const inBody = Object.entries(body.properties ?? {}).map(([name, schema]) => ({
    name,
    schema,
    required: body.required?.includes(name),
  }));
  // The client makes a `cid` if it is given none.
  const isNeeded = ({ name, required }) => Boolean(required) && name !== 'cid';
  const parameter = (field) => {
    const typed = `${field.name}${KEYWORDS.has(field.name) ? '_' : ''}: ${withoutNone(typeOf(field.schema, named))}`;
    return isNeeded(field) ? typed : `${typed} | None = None`;
  };
  const inPath = [...path.matchAll(/{(\w+)}/g)].map(([, name]) => parameters.find((each) => each.name === name));
  const others = [...parameters.filter((each) => each.in === 'query'), ...inBody];
  others.sort((one, other) => isNeeded(other) - isNeeded(one));
  const all = ['self', ...inPath.map(parameter), ...(others.length > 0 ? ['*'] : []), ...others.map(parameter)];
  const response = typeOf(Object.values(responses)[0].content[JSON_TYPE].schema, named);
  return `
    async def ${operationId}(${all.join(', ')}) -> ${response}:
        """${summary.replace(/\s+/g, ' ').replace(/["\\]/g, '\\$&')}"""
        return await self._call("${operationId}", "${method}", "${path}", locals())`;
}

function typeOf(schema, named) {
  const union = (schemas) => {
    const types = [...new Set(schemas.map((each) => typeOf(each, named)))];
    return types.sort((one, other) => (one === 'None') - (other === 'None')).join(' | ');
  };
  if (schema.$ref) return named(schema.$ref.split('/').at(-1));
  if (schema.enum) return `Literal[${schema.enum.map((value) => (value === null ? 'None' : `'${value}'`)).join(', ')}]`;
  if (schema.oneOf) return union(schema.oneOf);
  if (Array.isArray(schema.type)) return union(schema.type.map((type) => ({ ...schema, type })));
  if (schema.type === 'array') return `list[${typeOf(schema.items, named)}]`;
  if (schema.type === 'object') return `dict[str, ${typeOf(schema.additionalProperties || {}, named)}]`;
  return PRIMITIVES[schema.type] ?? 'Any';
}

/** The server leaves out an optional field that has no value. */
const withoutNone = (type) => type.replace(/ \| None$/, '');
