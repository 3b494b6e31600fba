// The screens and languages in which a layout is checked, each in both colour schemes.

const LOOKS = [
  ['desktop-en', { locale: 'en-US' }],
  ['desktop-ko', { locale: 'ko-KR' }],
  ['phone-en', { phone: true, locale: 'en-US' }],
  ['phone-ko', { phone: true, locale: 'ko-KR' }],
];

/** A phone has the least room, views of its own, and a minimum size for controls. */
const isEveryday = ([name]) => name === 'phone-ko';

/** `[name, options of personAt]` for `npm test`. */
export const EVERYDAY_LOOKS = LOOKS.filter(isEveryday);
/** The others, for `npm run test:release`. */
export const RELEASE_LOOKS = LOOKS.filter((look) => !isEveryday(look));
