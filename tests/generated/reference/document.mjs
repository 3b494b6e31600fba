// What the reference needs to know about an OpenAPI document.

export const JSON_TYPE = 'application/json';

/** All routes of the document, as its operation objects with `method` and `path`. */
export const routesOf = ({ paths }) =>
  Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, route]) => ({ ...route, method: method.toUpperCase(), path })),
  );

/** Whether a route is a row of the table of operations. */
export const isOperation = (route) => route['x-websocket'] === true;

/** Spreads the fields of a request over path, query and body: `{ target, body }`. */
export function httpRequest({ path, parameters = [], requestBody }, fields) {
  const body = { ...fields };
  const query = new URLSearchParams();
  let target = path;
  for (const { name, in: place } of parameters.filter(({ name }) => name in fields)) {
    if (place === 'path') target = target.replace(`{${name}}`, fields[name]);
    else query.set(name, fields[name]);
    delete body[name];
  }
  return { target: query.size > 0 ? `${target}?${query}` : target, body: requestBody && body };
}
