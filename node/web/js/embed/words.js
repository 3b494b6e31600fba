// @ts-check
// The texts that only a frame has. A visitor loads no dictionary. The product's `texts` of the same names replace them.

const WORDS = {
  en: {
    greeting: 'How can we help?',
    begin: 'New conversation',
    placeholder: 'Write a message',
    send: 'Send',
    back: 'Back',
    sending: 'Sending…',
    notBegun: 'Your message wasn’t sent. Please try again.',
    newMessages: 'New messages',
    newReplies: 'New replies in a thread',
  },
  ko: {
    greeting: '무엇을 도와드릴까요?',
    begin: '새 대화',
    placeholder: '메시지를 입력하세요',
    send: '보내기',
    back: '뒤로',
    sending: '보내는 중…',
    notBegun: '메시지를 보내지 못했어요. 다시 시도해 주세요.',
    newMessages: '새 메시지',
    newReplies: '스레드에 새 답글이 있어요',
  },
};

/** @param {import('./types.js').Link} link */
export const frameWords = ({ settings: { language, texts } }) => ({ ...WORDS[language], ...texts });
