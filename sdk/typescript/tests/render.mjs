// Renders components and hooks with the real React, in its strict mode.

import { createElement, StrictMode } from 'react';
import renderer from 'react-test-renderer';

// Without it the renderer expects `act`, and cannot follow a real connection. With it, it does not warn of its age.
globalThis.IS_REACT_NATIVE_TEST_ENVIRONMENT = true;

/** Returns `{ root, text(), show(props), unmount() }`. */
export function render(t, component, props) {
  const tree = (given) => createElement(StrictMode, null, createElement(component, given));
  const shown = renderer.create(tree(props), { unstable_isConcurrent: true });
  t.after(() => shown.unmount());
  const textOf = (node) => (typeof node === 'string' ? node : [node?.children ?? []].flat().map(textOf).join(''));
  return {
    root: () => shown.root,
    text: () => [shown.toJSON()].flat().map(textOf).join(''),
    show: (next) => shown.update(tree(next)),
    unmount: () => shown.unmount(),
  };
}

function Probe({ useValue, onValue, ...props }) {
  onValue(useValue(props));
  return null;
}

/** `now` is what `useValue(props)` has returned last, and `all` what it has returned in each render. */
export function renderHook(t, useValue, props = {}) {
  const seen = { now: undefined, all: [] };
  const onValue = (value) => {
    seen.now = value;
    seen.all.push(value);
  };
  const { show } = render(t, Probe, { ...props, useValue, onValue });
  return Object.assign(seen, { show: (next) => show({ ...next, useValue, onValue }) });
}
