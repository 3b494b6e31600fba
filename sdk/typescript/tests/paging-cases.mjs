// How each list of an OpenAPI document is paged. The tests of both packages use these cases.

import assert from 'node:assert/strict';
import { isOperation, JSON_TYPE, routesOf } from '../../../tests/generated/reference/document.mjs';

/** `{ operation, path, requests, pages }`: from the first of `requests`, a client must make the others. */
export function pagingCases(document) {
  const cases = routesOf(document)
    .filter(isOperation)
    .flatMap(({ operationId: operation, parameters = [], requestBody, responses }) => {
      const body = requestBody?.content[JSON_TYPE].schema.properties ?? {};
      const fields = [...parameters.map(({ name }) => name), ...Object.keys(body)];
      const type = Object.values(responses)[0].content[JSON_TYPE].schema.$ref?.split('/').at(-1);
      const response = document.components.schemas[type]?.properties ?? {};
      if (!fields.includes('limit') && !response.next) return [];
      const required = (place) =>
        Object.fromEntries(
          parameters.filter((each) => each.required && each.in === place).map(({ name }) => [name, '1']),
        );
      assert.ok(response.next || (response.more && response.events), `${operation} has an unknown kind of pages`);
      return (response.next ? byNext(fields) : bySeq(fields)).map(({ positions, pages }) => ({
        operation,
        path: required('path'),
        requests: positions.map((position) => ({ ...required('query'), limit: 2, ...position })),
        pages,
      }));
    });
  assert.ok(cases.length >= 30, `only ${cases.length} cases`);
  return cases;
}

function byNext(fields) {
  const field = ['next', 'after'].find((name) => fields.includes(name));
  return [
    { positions: [{}, { [field]: 'a' }, { [field]: 'b' }], pages: [{ next: 'a' }, { next: 'b' }, { next: null }] },
  ];
}

function bySeq(fields) {
  const pages = (...firsts) => firsts.map((seq, n) => ({ events: [{ seq }, { seq: seq + 1 }], more: n < 2 }));
  const older = (first) => ({ positions: [first, { before: 5 }, { before: 3 }], pages: pages(5, 3, 1) });
  const newer = (first) => ({ positions: [first, { after: 2 }, { after: 4 }], pages: pages(1, 3, 5) });
  return [
    ...[{}, { before: 7 }, { around: 6 }, { cached: true }].map(older),
    ...[{ after: 0 }, { from_ms: 0 }].map(newer),
  ].filter(({ positions }) => Object.keys(positions[0]).every((name) => fields.includes(name)));
}
