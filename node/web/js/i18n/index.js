// Texts, dates and times in the language of the user.

import { language } from '../browser-storage.js';
import { host } from '../host.js';
import { loadOrUpgrade, onDemand } from '../on-demand.js';

const DICTIONARIES = { en: onDemand(() => import('./en.js')), ko: onDemand(() => import('./ko.js')) };
export const LANGUAGES = [
  ['ko', '한국어'],
  ['en', 'English'],
];

const loadRefusals = onDemand(() => import('./refusals.js'));
/** After these a node could not send the sentences either. */
const NO_ANSWER = ['offline', 'timeout', 'unavailable', 'overloaded'];
const SENTENCES_MS = 2_000;

let refusals;
let current = 'en';
let texts = {};
let formats = {};

// The language that the user chose, or else the first one of the browser's languages that has a dictionary.
const wanted = [host?.language ?? language.read(), ...(globalThis.window?.navigator?.languages ?? [])];
const first = wanted.map((tag) => tag?.slice(0, 2)).find((tag) => tag in DICTIONARIES) ?? 'en';
const load = async (tag) => [tag, await DICTIONARIES[tag]()];
// After a first visit the worker may have only another language.
const loadAny = () => load(first).catch(() => Promise.any(Object.keys(DICTIONARIES).map(load)));
applyLanguage(...(await loadOrUpgrade(loadAny)));

/** Remembers the user's choice, and resolves when `t` follows it. */
export async function chooseLanguage(tag) {
  language.write(tag);
  const dictionary = await loadOrUpgrade(DICTIONARIES[tag]);
  // The user may have chosen again meanwhile.
  if (language.read() === tag) applyLanguage(tag, dictionary);
}

function applyLanguage(tag, dictionary) {
  current = tag;
  texts = dictionary.default;
  if (globalThis.document?.documentElement) document.documentElement.lang = tag;
  const format = (options) => new Intl.DateTimeFormat(tag, options);
  formats = {
    time: format({ hour: 'numeric', minute: '2-digit' }),
    day: format({ month: 'long', day: 'numeric', weekday: 'long' }),
    dayWithYear: format({ year: 'numeric', month: 'long', day: 'numeric', weekday: 'long' }),
    short: format({ month: 'short', day: 'numeric' }),
    shortWithYear: format({ year: 'numeric', month: 'numeric', day: 'numeric' }),
    full: format({ dateStyle: 'long', timeStyle: 'short' }),
    date: format({ dateStyle: 'long' }),
    whole: new Intl.NumberFormat(tag, { maximumFractionDigits: 0 }),
    tenths: new Intl.NumberFormat(tag, { maximumFractionDigits: 1 }),
  };
}

/** @type {() => 'en' | 'ko'} */
export const currentLanguage = () => current;

/**
 * `t('room.members', { n: 3 })` returns the text of a key with its placeholders filled in.
 * @param {import('../types.js').TextKey} key
 * @param {Record<string, string | number | null | undefined>} [values]
 * @returns {string}
 */
export function t(key, values = {}) {
  const text = host?.texts[key] ?? texts[key];
  if (text === undefined) {
    console.error(`no text for ${key}`);
    return key;
  }
  const plural = typeof text === 'string' ? text : values.n === 1 ? text.one : text.other;
  // The system is no person, so it gets no 님. The particles after both words are the same.
  const filled = (_, name, title) => `${values[name] ?? ''}${values[name] === texts['server.name'] ? '' : title}`;
  return plural.replace(/\{(\w+)\}(님?)/g, filled);
}

/** The text of a key that comes from the server. `otherwise` if this version does not know it. */
export const knownText = (key, otherwise, values = {}) => (key in texts ? t(key, values) : otherwise);

/** The sentence for whatever was thrown. Its message is shown only if that is a text of the dictionary. */
export function errorText(error) {
  if (Object.values(texts).includes(error.message)) return error.message;
  const general = knownText(`error.${error.name}`, t('error.other'));
  return refusals?.sentenceFor(error, general, { language: current, fullTime, sizeText }) ?? general;
}

/** Resolves when `errorText` has the finer sentences, if they could help with this error and come soon. */
export async function loadSentences(error) {
  if (NO_ANSWER.includes(error.name)) return;
  const loading = loadRefusals().then((module) => {
    refusals = module;
  });
  await Promise.race([loading.catch(() => {}), new Promise((resolve) => setTimeout(resolve, SENTENCES_MS))]);
}

/** The same call, whose errors are ready for `errorText`. */
export const withSentences = (call) => (operation, fields) =>
  call(operation, fields).catch(async (error) => {
    await loadSentences(error);
    throw Object.assign(error, { operation, other: fields?.user });
  });

export const time = (at_ms) => formats.time.format(at_ms);
export const dateText = (at_ms) => formats.date.format(at_ms);
export const fullTime = (at_ms) => formats.full.format(at_ms);

const SIZES = ['B', 'KB', 'MB', 'GB', 'TB'];

/** The size of a file, such as `1.2 MB`. */
export function sizeText(bytes) {
  const power = bytes > 0 ? Math.min(SIZES.length - 1, Math.floor(Math.log(bytes) / Math.log(1_024))) : 0;
  const size = bytes / 1_024 ** power;
  return `${(size < 10 ? formats.tenths : formats.whole).format(size)} ${SIZES[power]}`;
}

/** The length of a recording, such as `1:07`. */
export function lengthText(length_s) {
  const seconds = Math.max(0, Math.round(length_s));
  const [hours, minutes] = [Math.floor(seconds / 3_600), Math.floor(seconds / 60) % 60];
  const two = (number) => String(number).padStart(2, '0');
  return hours > 0 ? `${hours}:${two(minutes)}:${two(seconds % 60)}` : `${minutes}:${two(seconds % 60)}`;
}

/** The number of a local day. Two times on the same day have the same number. */
export function dayOf(at_ms) {
  const date = new Date(at_ms);
  return Math.round(Date.UTC(date.getFullYear(), date.getMonth(), date.getDate()) / 86_400_000);
}

/** The end of the local day. */
export function dayEnd(at_ms) {
  const date = new Date(at_ms);
  return new Date(date.getFullYear(), date.getMonth(), date.getDate() + 1).getTime();
}

/** The heading above the messages of a day. */
export function dayText(at_ms, now_ms = Date.now()) {
  const ago = dayOf(now_ms) - dayOf(at_ms);
  if (ago === 0) return t('day.today');
  if (ago === 1) return t('day.yesterday');
  return sameYear(at_ms, now_ms) ? formats.day.format(at_ms) : formats.dayWithYear.format(at_ms);
}

/** The time in the room list, as short as possible. */
export function shortTime(at_ms, now_ms = Date.now()) {
  const ago = dayOf(now_ms) - dayOf(at_ms);
  if (ago === 0) return time(at_ms);
  if (ago === 1) return t('day.yesterday');
  return sameYear(at_ms, now_ms) ? formats.short.format(at_ms) : formats.shortWithYear.format(at_ms);
}

const sameYear = (a, b) => new Date(a).getFullYear() === new Date(b).getFullYear();
