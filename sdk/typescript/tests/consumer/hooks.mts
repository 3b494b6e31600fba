import type { Client } from 'madang';
import { useTimeline } from 'madang/react';

/** Never called: what it says is for the compiler. */
export const useTexts = (client: Client): string[] => useTimeline(client, 'room').messages.map(({ text }) => text);

console.log(typeof useTimeline);
