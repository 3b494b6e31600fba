// Finds names while they are typed. Korean is compared key by key, because a syllable changes with each of them: on the
// way to 가고 a field holds 각, on the way to 민지 it holds 민ㅈ. Initials are enough: ㅁㅈ finds 민지.

const INITIALS = [...'ㄱㄲㄴㄷㄸㄹㅁㅂㅃㅅㅆㅇㅈㅉㅊㅋㅌㅍㅎ'];
const VOWELS = [...'ㅏㅐㅑㅒㅓㅔㅕㅖㅗㅘㅙㅚㅛㅜㅝㅞㅟㅠㅡㅢㅣ'];
const FINALS = ['', ...'ㄱㄲㄳㄴㄵㄶㄷㄹㄺㄻㄼㄽㄾㄿㅀㅁㅂㅄㅅㅆㅇㅈㅊㅋㅌㅍㅎ'];
/** Letters that take two keys, with these keys. */
const TWO_KEYS = new Map(
  'ㄳㄱㅅ ㄵㄴㅈ ㄶㄴㅎ ㄺㄹㄱ ㄻㄹㅁ ㄼㄹㅂ ㄽㄹㅅ ㄾㄹㅌ ㄿㄹㅍ ㅀㄹㅎ ㅄㅂㅅ ㅘㅗㅏ ㅙㅗㅐ ㅚㅗㅣ ㅝㅜㅓ ㅞㅜㅔ ㅟㅜㅣ ㅢㅡㅣ'
    .split(' ')
    .map(([letter, ...keys]) => [letter, keys]),
);
const FIRST_SYLLABLE = '가'.codePointAt(0);
const SYLLABLE = /^[가-힣]$/;
const CONSONANT = /^[ㄱ-ㅎ]$/;
/** Scripts in which a word has no visible start: 민지 finds 김민지. */
const WITHOUT_WORDS = /[\p{Script=Hangul}\p{Script=Han}\p{Script=Hiragana}\p{Script=Katakana}]/u;
const IN_WORD = /[\p{L}\p{M}\p{N}]/u;
/** People leave out spaces and accents. The dots are half a vowel on Korean phone keyboards. */
const SKIPPED = /[\s\p{M}ㆍᆢ·]/u;
/** Letters that people type without their stroke, or as two. */
const TYPED_AS = { ß: 'ss', æ: 'ae', œ: 'oe', ı: 'i', ł: 'l', đ: 'd', ø: 'o', ħ: 'h', ς: 'σ' };

/** The three letters of a syllable. The last may be empty. */
function lettersOf(syllable) {
  const index = syllable.codePointAt(0) - FIRST_SYLLABLE;
  return [INITIALS[Math.floor(index / 588)], VOWELS[Math.floor(index / 28) % 21], FINALS[index % 28]];
}

/** The keys of each character that was asked for. There are some thousands at most. */
const known = new Map();

function keysOf(char) {
  if (!known.has(char)) known.set(char, keysFor(char));
  return known.get(char);
}

function keysFor(char) {
  if (SYLLABLE.test(char)) return lettersOf(char).flatMap((letter) => [...(TWO_KEYS.get(letter) ?? letter)]);
  // The compatibility forms of single Korean letters are others.
  const plain = WITHOUT_WORDS.test(char) ? (TWO_KEYS.get(char) ?? char) : char.normalize('NFKD').toLowerCase();
  return [...plain].flatMap((key) => (SKIPPED.test(key) ? [] : [...(TYPED_AS[key] ?? key)]));
}

/** The keys that type a text, without spaces. */
export const typedKeys = (text) => [...text.normalize('NFC')].flatMap(keysOf).join('');

/** The keys of a name, each with the rank of a match that begins there, or null if none may. */
function keysWithRanks(name) {
  const keys = [];
  let before = '';
  for (const char of name.normalize('NFC')) {
    const [first, ...rest] = keysOf(char);
    const inside = IN_WORD.test(before) && (WITHOUT_WORDS.test(before) || !WITHOUT_WORDS.test(char));
    const rank = keys.length === 0 ? 0 : !inside ? 1 : WITHOUT_WORDS.test(char) ? 2 : null;
    if (first !== undefined) keys.push({ key: first, rank }, ...rest.map((key) => ({ key, rank: null })));
    before = char;
  }
  return keys;
}

/**
 * Whether the typed keys from `index` on stand in a name at `at`. A consonant alone may be the next initial. `failed` are
 * the pairs of both places that were tried in vain, because many ways lead to the same one.
 */
function standsAt(name, at, typed, index = 0, failed = new Set()) {
  if (index === typed.length) return true;
  const pair = at * typed.length + index;
  if (failed.has(pair)) return false;
  const { key, alone } = typed[index];
  if (name[at]?.key === key && standsAt(name, at + 1, typed, index + 1, failed)) return true;
  if (alone && index > 0) {
    const next = name.findIndex((each, place) => place > at && each.rank !== null);
    if (next > 0 && name[next].key === key && standsAt(name, next + 1, typed, index + 1, failed)) return true;
  }
  failed.add(pair);
  return false;
}

/**
 * Returns `rank(name)`: 0 if the name begins with what was typed, 1 if another of its words does, 2 if it is within a
 * word, and null if it is nowhere.
 */
export function nameMatcher(text) {
  const typed = [...text.normalize('NFC')].flatMap((char) =>
    keysOf(char).map((key) => ({ key, alone: CONSONANT.test(char) })),
  );
  return (name) => {
    if (typed.length === 0) return 0;
    const keys = keysWithRanks(name);
    const ranks = keys.map(({ rank }, at) => (rank !== null && standsAt(keys, at, typed) ? rank : null));
    return ranks.reduce((best, rank) => (rank !== null && (best === null || rank < best) ? rank : best), null);
  };
}

/** The items of which a name matches what was typed, best first. `namesOf(item)` returns their names. */
export function matching(items, text, namesOf) {
  const rankOf = nameMatcher(text);
  const best = (item) => Math.min(...namesOf(item).map((name) => (name ? (rankOf(name) ?? Infinity) : Infinity)));
  return items
    .map((item) => ({ item, rank: best(item) }))
    .filter(({ rank }) => rank < Infinity)
    .sort((a, b) => a.rank - b.rank)
    .map(({ item }) => item);
}

/**
 * The prefixes to ask a server for, which compares whole characters. The last consonant may belong to the next syllable:
 * what is found with 각 begins with 각 or 가. Nothing is left of initials alone.
 */
export function serverPrefixes(text) {
  const typed = text.normalize('NFC').trim();
  const whole = typed.replace(/[ㄱ-ㅣㆍᆢ]+$/, '');
  const last = whole.at(-1) ?? '';
  const final = SYLLABLE.test(last) && whole === typed ? lettersOf(last)[2] : '';
  if (final === '') return whole === '' ? [] : [whole];
  const kept = FINALS.indexOf(TWO_KEYS.get(final)?.[0] ?? '');
  const open = String.fromCodePoint(last.codePointAt(0) - FINALS.indexOf(final) + kept);
  return [whole, whole.slice(0, -1) + open];
}
