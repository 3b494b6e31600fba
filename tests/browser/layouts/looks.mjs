// The screens and languages in which a layout is checked, each in both colour schemes.

export const LOOKS = [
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

/** Display names that need more than a phone's width. */
export const LONG_NAMES = {
  korean: '김민지 (마을 주민 자치회 총무 겸 텃밭 관리 담당)',
  english: 'Alexandria Wolfeschlegelsteinhausen-Montgomery',
};
