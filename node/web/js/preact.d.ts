// The types of preact.js: what deploy/bundle-page.mjs takes from Preact.

import type { ComponentChildren, Key, VNode } from '../../../tests/browser/node_modules/preact/src/index.js';
import type { Props } from './types.js';

export * from '../../../tests/browser/node_modules/preact/hooks/src/index.js';
export { Fragment, render } from '../../../tests/browser/node_modules/preact/src/index.js';
export type { ComponentChildren, VNode };

/** Listeners are spelled as for `h` of dom.js. Markup is not taken. */
type Attributes = Props & { data?: never; innerHTML?: never; dangerouslySetInnerHTML?: never };
export function h(tag: string, props?: Attributes | null, ...children: ComponentChildren[]): VNode;
export function h<P>(part: (props: P) => unknown, props: P & { key?: Key }, ...children: ComponentChildren[]): VNode;
