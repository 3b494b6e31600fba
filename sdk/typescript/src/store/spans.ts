// The parts of a log that are known without a gap.

import type { Page } from '../api.js';
import { isNewest, type PageQuery } from '../rooms/log-window.js';

/** From one seq through another. */
export type Span = [from: number, through: number];

/** Sorted, and with those that touch made one. */
export function merged(spans: readonly Span[]): Span[] {
  const all: Span[] = [];
  for (const [from, through] of [...spans].sort((one, other) => one[0] - other[0])) {
    if (from > through) continue;
    const last = all.at(-1);
    if (last !== undefined && from <= last[1] + 1) last[1] = Math.max(last[1], through);
    else all.push([from, through]);
  }
  return all;
}

export const fromOn = (spans: readonly Span[], seq: number) =>
  merged(spans.map(([from, through]) => [Math.max(from, seq), through]));

export const spanAt = (spans: readonly Span[], seq: number) =>
  spans.find(([from, through]) => from <= seq && seq <= through);

/** Where the log, or the thread, has nothing but the events of this page. The page is as new as the event `asOf`. */
export function spanOf(query: PageQuery, { events, more }: Page, asOf: number): Span {
  const { thread, before, after } = query;
  const from = after !== undefined ? after + 1 : more ? (events[0]?.seq ?? asOf + 1) : 1;
  if (before !== undefined) return [from, Math.min(before - 1, asOf)];
  const endsThread = thread !== undefined && (isNewest(query) || (after !== undefined && !more));
  return [from, endsThread ? asOf : (events.at(-1)?.seq ?? 0)];
}
