// Finds web addresses in a text as people type it, also without `https://`, and links with a name.

/** Endings of addresses that need no path behind them: `naver.com`. */
const DOMAINS = words(`
  com net org edu gov info biz app dev io ai gg tv xyz shop site online store cloud page link blog news tech wiki
  kr jp cn tw hk sg vn th ph au nz uk ca us de fr es nl ch se fi eu
`);
/** These are also words or types of files: `bit.ly/3x` is an address, `ok.so` and `main.rs` are not. */
const DOMAINS_WITH_PATH = words('me to be ly gl do it in at is so la st gd id my co cc im fm kim ru br mx tr pl');

/** Where an address can begin. */
export const LINK_START =
  'https?:\\/\\/(?=[^\\s/])|(?<![a-z0-9@._/-])(?:www\\.(?=[a-z0-9])|[a-z0-9][a-z0-9-]*(?:\\.[a-z0-9-]+)*\\.[a-z]{2,})';

/** These end an address wherever they are. */
const OUTSIDE = /[\s<>"`“”‘’「」『』《》〈〉【】。、，！？…]/u;
const HANGUL = /[\u1100-\u11FF\u3130-\u318F\uAC00-\uD7A3]/;
/** Punctuation and marks at the end belong to the sentence. */
const SENTENCE = new Set('.,;:!?*_~([{');
const OPENED_BY = { ')': '(', ']': '[', '}': '{' };

/**
 * Returns the address that begins at `from`, as `{ end, href }`, or null. `start` is what `LINK_START` matched there.
 */
export function linkAt(text, from, start) {
  const bare = !/^https?:/i.test(start);
  if (bare && !/^www\./i.test(start) && !isDomain(start, text.slice(from + start.length, from + start.length + 2)))
    return null;
  const end = endOf(text, from, from + start.length);
  if (end <= from + (bare ? 4 : start.length)) return null;
  return { end, href: `${bare ? 'https://' : ''}${text.slice(from, end)}` };
}

/** A pattern for `char` in pairs of brackets. No character is read for more links than `depth`. */
const nested = (char, [open, close], depth) =>
  `(?:${char}${depth > 0 ? `|\\${open}${nested(char, [open, close], depth - 1)}\\${close}` : ''})*`;
const NAME = nested('[^[\\]\\n]', '[]', 4);
const ADDRESS = `<([^<>\\n]+)>|(?=http|mailto)(${nested('[^\\s()]', '()', 16)})`;
const NAMED = new RegExp(`\\[(${NAME})\\]\\( *(?:${ADDRESS})(?: +(?:"[^"\\n]*"|'[^'\\n]*'))? *\\)`, 'iy');
/** The host has none of the signs at which the node's filter of links ends it (node/src/content_filter/links.rs). */
const ALLOWED = /^(?=.{1,2008}$)(?:mailto:|https?:\/\/[^\s\x85"<>/?#]+(?:[/?#]|$))/i;
/** Of a link within the name of another, only the inner one counts. */
const ALLOWED_NAME = /^(?=.{1,500}$)(?!.*\]\(<?(?:http|mailto))\s*\S/i;
const MAIL = /^[\w.+-]+@[a-z0-9.-]+$/i;

/**
 * Returns the link `[name](address)` that begins at `from`, as `{ end, name, href, leadsTo }`, or null. `leadsTo` is the
 * host as browsers read it, in ASCII, or the mail address: the name alone could say anything.
 */
export function namedLinkAt(text, from) {
  NAMED.lastIndex = from;
  const [whole, name, angled, href = angled] = NAMED.exec(text) ?? [];
  const leadsTo = whole && ALLOWED_NAME.test(name) && ALLOWED.test(href) && targetOf(href);
  return leadsTo ? { end: from + whole.length, name, href, leadsTo } : null;
}

function targetOf(href) {
  try {
    const { protocol, host, pathname } = new URL(href);
    return protocol === 'mailto:' ? MAIL.exec(pathname)?.[0] : host;
  } catch {
    return null;
  }
}

/** `next` are the characters behind it. They show that `a.com` is the start of `a.com2` or `a.com@b.kr`. */
function isDomain(name, next) {
  if (/^(?:[a-z0-9@_-]|\.[a-z0-9])/i.test(next)) return false;
  // `ASP.NET` is no address.
  const ending = name.slice(name.lastIndexOf('.') + 1);
  return DOMAINS.has(ending) || (next.startsWith('/') && DOMAINS_WITH_PATH.has(ending));
}

/**
 * Hangul belongs to an address only behind `/ = _ # - +` or in brackets behind these, because a particle may follow
 * without a space: `a.com/docs에서` is a link and 에서, but `/wiki/마당_(건축)` is whole.
 */
function endOf(text, from, start) {
  let end = start;
  let inHangul = false;
  let inHost = true;
  for (; end < text.length && !OUTSIDE.test(text[end]) && !text.startsWith('||', end); end++) {
    inHost &&= !'/?#'.includes(text[end]);
    // An apostrophe is no part of a host. In a quoted address it is the closing quote, unless a word goes on.
    if (text[end] === "'" && (inHost || (text[from - 1] === "'" && !/\w/.test(text[end + 1] ?? '')))) break;
    const hangul = HANGUL.test(text[end]);
    if (hangul && !inHangul && !takesHangul(text, end)) break;
    inHangul = hangul;
  }
  return withoutPunctuation(text, from, end);
}

function takesHangul(text, at) {
  const before = text[at - 1];
  if (before === "'") return ':=(,'.includes(text[at - 2]);
  return '/=_#-+'.includes(before) || (before === '(' && (text[at - 2] === '_' || HANGUL.test(text[at - 2])));
}

/** A closing bracket or quote at the end belongs to the address if its opening one is part of it. */
function withoutPunctuation(text, from, to) {
  const counts = {};
  for (let at = from; at < to; at++) counts[text[at]] = (counts[text[at]] ?? 0) + 1;
  const isLoose = (sign) =>
    sign in OPENED_BY ? counts[sign] > (counts[OPENED_BY[sign]] ?? 0) : sign === "'" && counts[sign] % 2 === 1;
  let end = to;
  while (end > from && (SENTENCE.has(text[end - 1]) || isLoose(text[end - 1]))) counts[text[--end]]--;
  return end;
}

function words(text) {
  return new Set(text.trim().split(/\s+/));
}
