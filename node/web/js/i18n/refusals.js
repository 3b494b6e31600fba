// @ts-check
// Makes the sentence for an error from its name and its fields, never from its message. It is loaded with the first
// refusal, so it shares no code with the page. The dictionaries have the general sentence of each name.

import en from './refusals/en.js';
import ko from './refusals/ko.js';

/**
 * An error, with what the page knows of its request: the `operation`, the `other` user whom it named, and when it failed.
 * @typedef {object} Refusal
 * @property {string} name
 * @property {string} [reason]
 * @property {string} [field]
 * @property {number} [limit]
 * @property {string} [user]
 * @property {string} [note]
 * @property {number} [retryAfterMs]
 * @property {string} [operation]
 * @property {string} [other]
 * @property {number} [at_ms]
 */

const TEXTS = { en, ko };
const PLACEHOLDER = /\{(\w+)\}/g;
const MINUTE_MS = 60_000;

/**
 * The most exact sentence for which the error has all values, or else the `general` one.
 * @param {Refusal} error
 * @param {string} general
 * @param {{ language: 'en' | 'ko', fullTime(at_ms: number): string, sizeText(bytes: number): string }} page
 */
export function sentenceFor(error, general, { language, fullTime, sizeText }) {
  const { name, reason = name, field, limit, user, note, retryAfterMs, operation, other, at_ms = Date.now() } = error;
  const end_ms = retryAfterMs ? at_ms + retryAfterMs : 0;
  const left_ms = end_ms - Date.now();
  /** @type {Record<string, string | false | undefined>} */
  const values = {
    user,
    other,
    note,
    limit: limit?.toLocaleString(language),
    size: limit !== undefined && sizeText(limit),
    until: end_ms > 0 && fullTime(end_ms),
    when: left_ms > 0 && waitText(left_ms, language),
  };
  /** @param {string} key */
  const filled = (key) => {
    const text = Object.hasOwn(TEXTS[language], key) && TEXTS[language][key];
    if (!text || [...text.matchAll(PLACEHOLDER)].some(([, each = '']) => !values[each])) return undefined;
    return text.replace(PLACEHOLDER, (_, each) => `${values[each]}`);
  };
  const keys = [`${reason}.${operation}`, `${reason}.other`, `${reason}.${field}`, reason, name];
  return [keys.map(filled).find(Boolean) ?? general, filled('note')].filter(Boolean).join(' ');
}

/** Such as "in 5 minutes", rounded up. @type {(wait_ms: number, language: string) => string} */
function waitText(wait_ms, language) {
  const format = new Intl.RelativeTimeFormat(language);
  if (wait_ms < MINUTE_MS) return format.format(Math.ceil(wait_ms / 1_000), 'second');
  return format.format(Math.ceil(wait_ms / MINUTE_MS), 'minute');
}
