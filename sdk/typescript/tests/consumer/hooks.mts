import type { Client } from 'madang';
import { defineMadangChat } from 'madang/element';
import { useTimeline } from 'madang/react';

/** Never called: what it says is for the compiler. */
export const useTexts = (client: Client): string[] => useTimeline(client, 'room').messages.map(({ text }) => text);
export const listen = () =>
  document.querySelector('madang-chat')?.addEventListener('madang-unread', ({ detail }) => detail.count);

defineMadangChat();
console.log(typeof useTimeline);
