// `<madang-chat>` as a component. React 18 sets neither properties nor listeners of a custom element, so this does.

import { createElement, forwardRef, useEffect, useImperativeHandle, useRef } from 'react';
import type { ChatBegin, ChatColors, ChatEvents, ChatTexts, ChatToken, MadangChatElement } from '../element/types.js';
import { defineMadangChat } from '../element.js';

type Handlers = { [Name in keyof ChatEvents as `on${Capitalize<Name>}`]?: (detail: ChatEvents[Name]) => void };

export interface MadangChatProps extends Handlers {
  server: string | readonly string[];
  /** Any name of who is logged in, or null for nobody. When it changes, everything of the user before is discarded. */
  user?: string | null | undefined;
  /** It may be a new function at each render. A live chat with a `code` needs none. */
  token?: ChatToken | undefined;
  /** With it, a `user` of null is a visitor: `token` is called for her too. */
  begin?: ChatBegin | undefined;
  room?: string | null | undefined;
  /** Shows `room` as a live chat. */
  live?: boolean;
  /** That of a watch link: a live chat that needs no user. */
  code?: string | undefined;
  button?: boolean;
  /** A change opens or closes the chat. So does the user, which `onToggle` reports. */
  open?: boolean;
  lang?: string;
  theme?: 'light' | 'dark' | 'auto';
  font?: string;
  fontSrc?: string;
  colors?: ChatColors;
  texts?: ChatTexts;
  className?: string;
  style?: object;
  ref?: { current: MadangChatElement | null } | ((element: MadangChatElement | null) => void);
}

const HANDLERS = ['onReady', 'onUnread', 'onPress', 'onRoom', 'onToggle', 'onError'] as const;

/** Its type names nothing of React, whose types are a package of their own that users of the hooks need not have. */
export const MadangChat = /* @__PURE__ */ forwardRef<MadangChatElement, MadangChatProps>((props, ref) => {
  const { server, user, room, live, code, button, open } = props;
  const { lang, theme, font, fontSrc, colors, texts, className, style } = props;
  const element = useRef<MadangChatElement>(null as never);
  const latest = useRef(props);
  const mayBegin = props.begin !== undefined;
  useImperativeHandle(ref, () => element.current, []);
  useEffect(() => {
    latest.current = props;
  });
  useEffect(() => {
    defineMadangChat();
    const until = new AbortController();
    for (const name of HANDLERS) {
      const handle = (event: Event) => latest.current[name]?.((event as CustomEvent).detail);
      element.current.addEventListener(`madang-${name.slice(2).toLowerCase()}`, handle, { signal: until.signal });
    }
    return () => until.abort();
  }, []);
  useEffect(() => {
    element.current.begin = mayBegin ? (message) => latest.current.begin?.(message) ?? null : null;
    element.current.token = (user ?? null) === null && !mayBegin ? null : () => latest.current.token?.() ?? null;
  }, [user, mayBegin]);
  useEffect(() => void Object.assign(element.current, { colors: colors ?? {}, texts: texts ?? {} }), [colors, texts]);
  useEffect(() => void Object.assign(element.current, { open }), [open]);
  return createElement('madang-chat', {
    ref: element,
    server: [server].flat().join(' '),
    button: button ? '' : undefined,
    live: live ? '' : undefined,
    'font-src': fontSrc,
    class: className,
    room,
    code,
    lang,
    theme,
    font,
    style,
  });
}) as unknown as (props: MadangChatProps) => { type: string; props: object; key: string | null };
