// @ts-check

/**
 * The product's page, if this page is the frame of its `<madang-chat>` (embed/chat.js).
 * @type {import('./embed/types.js').Host | undefined}
 */
export const host = Reflect.get(globalThis, 'MADANG_HOST');
