// Replaces what differs from run to run in the examples: addresses, secrets, ids and times.

import { createHash } from 'node:crypto';

const ID = /[0-9A-HJKMNP-TV-Z]{26}/g;
const ID_LETTERS = '0123456789ABCDEFGHJKMNPQRSTVWXYZ';
const HOUR_MS = 3_600_000;
/** The moment at which all examples happen. */
const NOW_MS = 1_763_784_000_000;
/** A longer list is cut to its first two items. */
const ITEMS_MAX = 5;
const REPLACEMENTS = [
  [/"(md1\.|whsec_)[^"]+"/g, '"$1…"'],
  [/"(ticket|next|device_key)":"[^"]+"/g, '"$1":"…"'],
  [/"password":"(\w{4}-)+\w{4}"/g, '"password":"…"'],
  [/("secret":"|secret=)[A-Z2-7]{32}/g, '$1…'],
  [/"(qr|recovery_codes)":\[[^\]]+\]/g, '"$1":["…"]'],
  [/"code":"(\d{6}|(\w{4}-){5}\w{4})"/g, '"code":"123456"'],
  [/"(AAEA[\w+/]{4})[\w+/=]+"/g, '"$1…"'],
  [/"group":"[\w+/]{56}"/g, '"group":"MDFLQ…"'],
  [/&(until|sign)=[\w-]+/g, '&$1=…'],
  [/"command":"[^"]*?(user admin \w+)[^"]*"/g, '"command":"madang $1"'],
  [/"site":"127\.0\.0\.1"/g, '"site":"example.org"'],
];

/** `node` and `site` are the origins of the node and of the scenario's web site. */
export function stabilise(examples, { node, site }) {
  const ids = new Map();
  const stable = ([name, example]) => {
    let text = JSON.stringify(example, (_, value) => (isLongList(value) ? value.slice(0, 2) : value));
    text = text.replaceAll(`${node}/`, 'http://127.0.0.1:7300/').replaceAll(`${site}/`, 'https://example.org/');
    for (const [pattern, replacement] of REPLACEMENTS) text = text.replace(pattern, replacement);
    // An id depends only on where it first appears, so a new example changes no other.
    let count = 0;
    text = text.replace(ID, (id) => {
      if (!ids.has(id)) ids.set(id, idFrom(`${name} ${count++}`));
      return ids.get(id);
    });
    return [name, JSON.parse(text.replace(/\b\d{13}\b/g, stableTime))];
  };
  return Object.fromEntries(Object.entries(examples).map(stable));
}

const isLongList = (value) => Array.isArray(value) && value.length > ITEMS_MAX;

function idFrom(seed) {
  const bytes = createHash('sha256').update(seed).digest().subarray(0, 22);
  return `01KB${Array.from(bytes, (byte) => ID_LETTERS[byte % 32]).join('')}`;
}

/** Keeps the whole hours by which a time is from now. A number that is far from now is no time. */
function stableTime(digits) {
  const hours = Math.round((Number(digits) - Date.now()) / HOUR_MS);
  return Math.abs(hours) > 24 * 366 ? digits : NOW_MS + hours * HOUR_MS;
}
