// The emoji of the picker: reads the data file, searches in English and Korean, and applies skin tones.

import { typedKeys } from './name-match.js';
import { onDemand } from './on-demand.js';

/** The groups in the order of the data file, with an emoji that stands for each. */
export const GROUPS = [
  ['smileys', '😀'],
  ['people', '👋'],
  ['nature', '🐻'],
  ['food', '🍔'],
  ['places', '🚗'],
  ['activities', '⚽'],
  ['objects', '💡'],
  ['symbols', '💕'],
  ['flags', '🏁'],
];
/** No tone, then from light to dark. */
export const TONES = ['', '\u{1F3FB}', '\u{1F3FC}', '\u{1F3FD}', '\u{1F3FE}', '\u{1F3FF}'];

/** Loads the data once. Resolves with `{ groups, search, byCode }`. */
export const loadEmoji = /* @__PURE__ */ onDemand(async () => {
  const groups = readEmoji((await import('./emoji-data.js')).default);
  let find = null;
  const search = (words) => {
    find ??= emojiSearch(groups);
    return find(words);
  };
  return { groups, search, byCode: (code) => groups.flat().find(({ codes }) => codes.includes(code)) };
});

/** Returns the groups as lists of `{ emoji, tones, en, ko, words, codes }`. `tones`: a skin tone can be applied. */
export const readEmoji = (text) => text.split('\n').map((group) => group.split(';').map(readEntry));

function readEntry(entry) {
  const [shown, en, ko, words, codes] = entry.split('|');
  const tones = shown.endsWith('*');
  return { emoji: tones ? shown.slice(0, -1) : shown, tones, en, ko, words, codes: codes.split(' ') };
}

/** Skin tones stand behind the first character and replace its variation selector. */
export const withTone = ({ emoji, tones }, tone) =>
  tones && tone !== '' ? emoji.replace(/^(.)\uFE0F?/u, `$1${tone}`) : emoji;

/** Returns `search(text)`: the emoji with a word that begins so. A short code comes first, then names, then tags. */
export function emojiSearch(groups) {
  const keys = (text) => ` ${text.split(' ').map(typedKeys).join(' ')}`;
  const all = groups
    .flat()
    .map((each) => ({ each, names: keys(`${each.en} ${each.ko}`), tags: keys([each.words, ...each.codes].join(' ')) }));
  return (text) => {
    const words = text
      .trim()
      .split(/\s+/)
      .map((word) => ` ${typedKeys(word)}`);
    const named = all.filter(({ names }) => words.every((word) => names.includes(word)));
    const tagged = all.filter(({ names, tags }) => words.every((word) => `${names}${tags}`.includes(word)));
    const coded = all.filter(({ each }) => text !== '' && each.codes.includes(text));
    return [...new Set([...coded, ...named, ...tagged])].map(({ each }) => each);
  };
}
