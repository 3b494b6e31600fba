// `<madang-chat>`: a conversation in a product's page (docs/embed.md). The chat itself is a node's own page, in a frame.
// Nodes serve this module as /embed.js, and it counts towards the 10 KB of a closed button.

import { ChatFrame } from './element/frame.js';
import { textOf } from './element/response.js';
import type {
  ChatBegin,
  ChatColors,
  ChatEvents,
  ChatTexts,
  ChatToken,
  FromFrame,
  MadangChatElement,
} from './element/types.js';
import * as unsent from './element/unsent.js';
import { chatView, SMALL_SCREEN } from './element/view.js';

export type { ChatBegin, ChatColors, ChatEvents, ChatTexts, ChatToken, MadangChatElement };

type ChatEventMap = { [Name in keyof ChatEvents as `madang-${Name}`]: CustomEvent<ChatEvents[Name]> };

declare global {
  interface HTMLElementTagNameMap {
    'madang-chat': MadangChatElement;
  }
  interface GlobalEventHandlersEventMap extends ChatEventMap {}
}

const TEXTS = {
  en: { title: 'Chat', close: 'Close', connecting: 'Connecting…', unread: ' unread' },
  ko: { title: '채팅', close: '닫기', connecting: '연결하는 중…', unread: '개 안 읽음' },
};
/** These attributes need another frame when they change. */
const RESTARTING = ['server', 'button', 'live', 'code'];
const BEGIN_MS = 15_000;
const COLORS = {
  accent: '#286f5e',
  onAccent: '#fff',
  background: 'light-dark(#fff,#1b1d1f)',
  text: 'light-dark(#1b1d1f,#eee)',
  badge: '#c33',
};

/** Registers the element, once. `server` is for elements without that attribute. Outside a browser it does nothing. */
export function defineMadangChat(server = ''): void {
  if (!globalThis.customElements || customElements.get('madang-chat')) return;
  customElements.define('madang-chat', elementClass(server));
  addEventListener('beforeunload', (leaving) => unsent.waits() && leaving.preventDefault());
}

let lastHolder = unsent.LEFT;

const withDefaults = <All extends object>(defaults: All, own: object | undefined): All => ({
  ...defaults,
  ...Object.fromEntries(Object.entries(own ?? {}).filter(([, value]) => typeof value === 'string')),
});

const elementClass = (server: string): CustomElementConstructor =>
  class Chat extends HTMLElement implements MadangChatElement {
    static observedAttributes = [...RESTARTING, 'room', 'open', 'lang', 'theme', 'font', 'font-src'];
    readonly #view = chatView(this);
    #holder = ++lastHolder;
    #frame: ChatFrame | undefined;
    #token: ChatToken | null = null;
    #begin: ChatBegin | null = null;
    #colors: ChatColors = {};
    #texts: ChatTexts = {};
    #unread = 0;
    #threads = 0;
    #knownUrls: readonly string[] = [];
    /** What `show` has asked for, until the frame has drawn the chat. */
    #sought: string | undefined;
    #isInRoom = false;
    #isDue = false;

    constructor() {
      super();
      const { button, close, panel } = this.#view;
      button.onclick = close.onclick = () => this.toggleAttribute('open');
      // A phone's Back button closes it.
      panel.oncancel = () => this.removeAttribute('open');
      panel.onkeydown = ({ key }) => void (key === 'Escape' && this.removeAttribute('open'));
    }

    get token() {
      return this.#token;
    }
    set token(token) {
      if (token && typeof token !== 'function') throw new TypeError('token must be a function that returns a token');
      if (this.#token && !token) this.#keepOnly();
      this.#token = token;
      this.#sought = undefined;
      this.#restart();
    }

    get begin() {
      return this.#begin;
    }
    set begin(begin) {
      this.#begin = begin;
      this.#drawSoon();
    }

    get colors() {
      return this.#colors;
    }
    set colors(colors) {
      this.#colors = colors;
      this.#drawSoon();
    }

    get texts() {
      return this.#texts;
    }
    set texts(texts) {
      this.#texts = texts;
      this.#drawSoon();
    }

    get open() {
      return this.hasAttribute('open');
    }
    set open(open) {
      this.toggleAttribute('open', Boolean(open));
    }

    get unread() {
      return this.#unread;
    }

    show(room: string) {
      this.#sought = room;
      this.open = true;
      this.#drawSoon();
    }

    connectedCallback() {
      // What a page has set before this script arrived hides the accessors.
      for (const name of ['token', 'begin', 'colors', 'texts', 'open'] as const) {
        const value = this[name];
        if (Object.hasOwn(this, name) && Reflect.deleteProperty(this, name)) Reflect.set(this, name, value);
      }
      addEventListener('pageshow', this.#returned);
      this.#restart();
    }

    disconnectedCallback() {
      removeEventListener('pageshow', this.#returned);
      // The frame has ended, but a busy page may not have heard its last report yet. That of the courier is outdated.
      if (this.#holder) setTimeout(() => this.isConnected || this.#restart());
      else this.#restart();
    }

    attributeChangedCallback(name: string, before: string | null, now: string | null) {
      if (before === now) return;
      if (name === 'server') this.#knownUrls = [];
      if (RESTARTING.includes(name)) this.#restart();
      if (name === 'font-src') this.#sendFont();
      if (name === 'open') this.#emit('toggle', { open: this.open });
      this.#drawSoon();
    }

    /** The user may have logged out while this page slept in the browser's history. */
    readonly #returned = ({ persisted }: PageTransitionEvent) => persisted && this.#restart();

    #restart() {
      this.#frame?.remove();
      this.#frame = undefined;
      if (this.#holder && !this.isConnected) unsent.leave(this.#holder, () => this.#courier());
      this.#count({});
      if (this.#isInRoom) this.#hear({ room: { room: null } });
      this.#drawSoon();
    }

    #courier() {
      const courier = new Chat();
      courier.#holder = unsent.LEFT;
      courier.#token = this.#token;
      courier.#knownUrls = this.#urls();
      return courier;
    }

    #keepOnly(user?: string) {
      if (unsent.keepOnly(this.#holder, user)) this.#fail('not_sent', 'the user has changed');
    }

    #drawSoon() {
      if (!this.#isDue) queueMicrotask(() => this.#draw());
      this.#isDue = true;
    }

    #draw() {
      this.#isDue = false;
      const { all, button, badge, panel, title, close, status, body } = this.#view;
      const language = /^ko\b/i.test(this.closest<HTMLElement>('[lang]')?.lang || navigator.language) ? 'ko' : 'en';
      const texts = withDefaults(TEXTS[language], this.#texts);
      const colors = withDefaults(COLORS, this.#colors);
      const theme = this.getAttribute('theme') ?? 'light';
      const scheme = theme === 'auto' ? 'light dark' : theme;
      const font = this.getAttribute('font') ?? '';
      const code = this.getAttribute('code');
      const isInline = !this.hasAttribute('button');
      const news = this.#unread + this.#threads;
      const count = news > 99 ? '99+' : news;

      all.hidden = !(this.#token || code) || !this.isConnected;
      all.style.colorScheme = scheme;
      all.style.fontFamily = font || 'system-ui';
      for (const [name, value] of Object.entries(colors)) all.style.setProperty(`--${name}`, value);
      button.hidden = panel.hidden = isInline;
      button.ariaLabel = count ? `${texts.title}, ${count}${texts.unread}` : texts.title;
      button.ariaExpanded = `${this.open}`;
      badge.hidden = !count || this.open;
      badge.textContent = `${count}`;
      title.textContent = panel.ariaLabel = texts.title;
      close.ariaLabel = texts.close;
      status.textContent = texts.connecting;
      const holder = isInline ? all : panel;
      if (body.parentNode !== holder) holder.append(body);

      if (!all.hidden && !this.#frame) this.#start();
      const frame = this.#frame;
      frame?.el?.setAttribute('title', texts.title);
      this.#showPanel(this.open && !isInline && !all.hidden);
      const room = this.getAttribute('room') || null;
      const isShown = isInline || this.open;
      const mayBegin = !!this.#begin && !room;
      const mustSend = unsent.waits(this.#holder);
      const isLive = !!code || this.hasAttribute('live');
      frame?.tell({
        settings: { room, isShown, language, scheme, font, colors, texts, mayBegin, mustSend, isLive, code },
      });
      if (!status.hidden || !this.#sought) return;
      frame?.tell({ show: this.#sought });
      this.#sought = undefined;
    }

    #showPanel(isOpen: boolean) {
      const { panel } = this.#view;
      if (isOpen === panel.open) return;
      if (!isOpen) return panel.close();
      if (matchMedia(SMALL_SCREEN).matches) panel.showModal();
      else panel.show();
      this.#frame?.el?.focus();
    }

    /** The first of the known ones was connected last. */
    #urls() {
      const own = (this.getAttribute('server') ?? server).match(/https?:\S*[^\s/]/g) ?? [];
      return [...new Set([...this.#knownUrls.slice(0, 1), ...own, ...this.#knownUrls])];
    }

    #start() {
      if (!this.#urls().length) return this.#fail('no_server', 'set server to the http(s) URL of a node');
      const { body, status } = this.#view;
      this.#frame = new ChatFrame({
        urls: () => this.#urls(),
        place: (el) => {
          // It may show the browser's own error page.
          el.style.opacity = '0';
          status.hidden = false;
          body.append(el);
          this.#drawSoon();
        },
        loaded: () => this.#draw(),
        hear: (message) => this.#hear(message),
      });
      this.#frame.load();
    }

    #hear(message: FromFrame) {
      const { wants, urls, isDrawn, unread, toggle, room, claim, begin } = message;
      if (room) this.#isInRoom = room.room !== null;
      if (wants === 'token') void this.#sendToken();
      if (wants === 'restart') this.#restart();
      if (wants === 'end') this.token = null;
      if (urls) this.#knownUrls = urls;
      if (unread) this.#count(unread);
      if (claim) {
        const frame = this.#frame;
        this.#keepOnly(claim.user);
        if (frame === this.#frame) frame?.tell({ unsent: unsent.claim(this.#holder, claim.room) });
      }
      if (begin) void this.#makeRoom(begin);
      if (message.unsent) unsent.replace(this.#holder, message.unsent);
      if (toggle) this.open = toggle.open;
      if (isDrawn) {
        this.#frame?.el?.style.removeProperty('opacity');
        this.#view.status.hidden = true;
        this.#sendFont();
        this.#drawSoon();
      }
      for (const name of ['ready', 'press', 'room', 'error'] as const)
        if (message[name]) this.#emit(name, message[name]);
    }

    async #sendToken() {
      // A token that comes late must not reach the next user's frame.
      const frame = this.#frame;
      try {
        const token = (await textOf(this.#token ? this.#token() : null)) ?? this.getAttribute('code');
        frame?.tell({ token: token === null ? 'logged_out' : { token } });
      } catch (error) {
        frame?.tell({ token: 'later' });
        this.#fail('no_token', error);
      }
    }

    /** A new frame sends the message, since a visitor has a token only now. The element may be gone by then. */
    async #makeRoom(message: NonNullable<FromFrame['begin']>) {
      try {
        // A room that comes later is not used: by then the user has been told, and may have changed the text.
        const late = new Promise<never>((_, reject) => setTimeout(reject, BEGIN_MS, 'timeout'));
        const room = await Promise.race([textOf(this.#begin?.(message.first)), late]);
        if (!room || !this.#token) throw new Error('no room or no user');
        unsent.begun(this.#holder, { ...message, room, waits: true });
        this.#restart();
      } catch (error) {
        this.#frame?.tell({ notBegun: true });
        this.#fail('not_begun', error);
      }
    }

    /** A frame does not see the fonts of the page, and may not load any from there. */
    #sendFont() {
      const url = this.getAttribute('font-src');
      if (!url || !this.#view.status.hidden) return;
      fetch(url)
        .then(async (response) => this.#frame?.tell({ fontFile: await response.arrayBuffer() }))
        .catch((error) => this.#fail('no_font', error));
    }

    #count({ count = 0, threads = 0 }) {
      if (count === this.#unread && threads === this.#threads) return;
      this.#unread = count;
      this.#threads = threads;
      this.#drawSoon();
      this.#emit('unread', { count, threads });
    }

    #fail(name: string, why: unknown) {
      this.#emit('error', { name, message: `${why}` });
    }

    #emit<Name extends keyof ChatEvents>(name: Name, detail: ChatEvents[Name]) {
      // Nothing bubbles to the page from a removed element, or from the courier.
      const isApart = name === 'error' && !(this.isConnected && this.#holder);
      for (const target of isApart ? [this, document] : [this])
        target.dispatchEvent(new CustomEvent(`madang-${name}`, { detail, bubbles: true }));
    }
  };
