// The search in stored messages. It has no index: a word matches any part of a text, whatever its case.

import type { Event, FoundEvent, Operations } from '../api.js';

export type SearchQuery = Operations['search']['request'];

/** Returns a function that gives the hit in an event, if there is one. */
export function matcher({ text = '', from, has, after_ms = 0, before_ms = Infinity }: SearchQuery) {
  const patterns = [...text.normalize().matchAll(/["“]([^"”]+)["”]|[^\s"“”]+/g)].map(([word, phrase = word]) => {
    const literal = phrase.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');
    return new RegExp(literal.replace(/\s+/g, '\\s+'), 'giu');
  });
  return (event: Event): FoundEvent[] => {
    if (event.kind !== 'message' || event.deleted || event.content?.type === 'opaque') return [];
    if ((from && event.user !== from) || event.at_ms < after_ms || event.at_ms >= before_ms) return [];
    if (has && !(has === 'link' ? /https?:\/\//i.test(event.text) : event.content?.type === has)) return [];
    const name = (event.content && 'name' in event.content && event.content.name) || '';
    const words = `${event.text}\n${name}`.normalize();
    if (patterns.some((pattern) => words.search(pattern) < 0)) return [];
    const matches = patterns.flatMap((pattern) => [...event.text.matchAll(pattern)]);
    matches.sort((one, other) => one.index - other.index);
    return [{ event, marks: matches.map((match) => [match.index, match.index + match[0].length]) }];
  };
}

/** A text by which hits are sorted, and at which the next page goes on. */
export const positionOf = ({ event: { at_ms, room, seq } }: FoundEvent) =>
  `${String(at_ms).padStart(16, '0')}.${room}.${String(seq).padStart(16, '0')}`;
