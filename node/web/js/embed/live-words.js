// @ts-check
// The texts of the live chat, which loads no dictionary. The product's `texts` of the same names replace them.

const WORDS = {
  en: {
    title: 'Live chat',
    connecting: 'Connecting…',
    placeholder: 'Write a message',
    start: 'No messages yet.',
    noAccess: 'This chat is not available.',
    guest: 'Log in to write.',
    ended: 'This chat has ended.',
    send: 'Send',
    watchers: '{n} watching',
    signals: 'Reactions',
    newMessages: 'New messages',
    someone: 'Someone',
    system: 'Notice',
    bot: 'Bot',
    owner: 'Host',
    admin: 'Admin',
    moderator: 'Moderator',
    image: '[Picture]',
    voice: '[Voice message]',
    file: '[File]',
    poll: '[Poll]',
    nickname: 'Nickname',
    save: 'Save',
    cancel: 'Cancel',
    slow: 'Slow mode: one message every {n} s',
    wait: 'Slow mode: you can write again in {n} s',
    held: 'Slow mode: your message waits for its turn',
    frozen: 'The chat is frozen. Only moderators can write.',
    muted: 'You are muted in this chat.',
    banned: 'You are banned from this chat.',
    forbidden: 'You can’t write in this chat.',
    slow_mode: 'Slow mode is on. Wait a moment.',
    too_large: 'The message is too long, or the chat is full.',
    content_refused: 'That is not allowed here.',
    already_exists: 'Somebody else has this nickname.',
    offline: 'There was no connection. Please send it again.',
    waits: 'Your message is sent when the connection is back.',
    room_full: 'This chat is full. Try again later.',
    too_many_rooms: 'You are in too many chats. Leave one first.',
    rate_limited: 'Too fast. Wait a moment.',
    suspended: 'Your account is suspended.',
    archived: 'This chat has ended.',
    failed: 'That didn’t work. Please try again.',
  },
  ko: {
    title: '실시간 채팅',
    connecting: '연결하는 중…',
    placeholder: '메시지를 입력하세요',
    start: '아직 메시지가 없어요.',
    noAccess: '이 채팅을 볼 수 없어요.',
    guest: '로그인하면 채팅할 수 있어요.',
    ended: '채팅이 끝났어요.',
    send: '보내기',
    watchers: '{n}명이 보는 중',
    signals: '반응',
    newMessages: '새 메시지',
    someone: '누군가',
    system: '공지',
    bot: '봇',
    owner: '방장',
    admin: '관리자',
    moderator: '진행자',
    image: '[사진]',
    voice: '[음성 메시지]',
    file: '[파일]',
    poll: '[투표]',
    nickname: '닉네임',
    save: '저장',
    cancel: '취소',
    slow: '슬로 모드: {n}초에 한 번 보낼 수 있어요',
    wait: '슬로 모드: {n}초 뒤에 보낼 수 있어요',
    held: '슬로 모드: 차례가 되면 메시지를 보낼게요',
    frozen: '채팅이 얼어 있어요. 진행자만 쓸 수 있어요.',
    muted: '이 채팅에서 말할 수 없어요.',
    banned: '이 채팅에서 차단됐어요.',
    forbidden: '이 채팅에는 쓸 수 없어요.',
    slow_mode: '슬로 모드예요. 잠시 기다려 주세요.',
    too_large: '메시지가 너무 길거나 채팅방이 가득 찼어요.',
    content_refused: '여기서는 쓸 수 없는 내용이에요.',
    already_exists: '다른 사람이 쓰는 닉네임이에요.',
    offline: '연결이 끊겨 보내지 못했어요. 다시 보내 주세요.',
    waits: '연결되면 메시지를 보낼게요.',
    room_full: '채팅방이 가득 찼어요. 나중에 다시 시도해 주세요.',
    too_many_rooms: '참여한 채팅이 너무 많아요. 먼저 하나에서 나가 주세요.',
    rate_limited: '너무 빨라요. 잠시 기다려 주세요.',
    suspended: '이용이 정지된 계정이에요.',
    archived: '채팅이 끝났어요.',
    failed: '문제가 생겼어요. 다시 시도해 주세요.',
  },
};

/** @typedef {typeof WORDS.en} Words */

/** @type {(link: import('./types.js').Link) => Words} */
export const liveWords = ({ settings: { language, texts } }) => ({ ...WORDS[language], ...texts });

/** The text of this name, which comes from the server. @type {(words: Words, name: string) => string | undefined} */
export const wordFor = (words, name) => (Object.hasOwn(words, name) ? Reflect.get(words, name) : undefined);

/** @type {(words: Words, error: { name: string, reason?: string | undefined }) => string} */
export const problemText = (words, { name, reason = name }) =>
  wordFor(words, reason) ?? wordFor(words, name) ?? words.failed;

/** @type {(text: string, n: number) => string} */
export const withNumber = (text, n) => text.replace('{n}', n.toLocaleString(document.documentElement.lang));

/** A text that is set again would be read out again. @type {(el: HTMLElement, text: string) => void} */
export function setText(el, text) {
  if (el.textContent !== text) el.textContent = text;
}
