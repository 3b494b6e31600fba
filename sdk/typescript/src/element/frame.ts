// The frame of one user. It is loaded from the first node that responds, and talks through a port that only a page of
// that node can receive. Neither side listens to other windows after that.

import type { FromFrame, ToFrame } from './types.js';

const LOAD_MS = 15_000;
/** Browsers also report a frame that has failed as loaded, so only its silence tells. Each round doubles the time. */
const RESPONSE_MS = 3_000;
const WAIT_MAX_MS = 30_000;

interface FrameOwner {
  urls(): readonly string[];
  place(frame: HTMLIFrameElement): void;
  loaded(): void;
  hear(message: FromFrame): void;
}

/** @internal */
export class ChatFrame {
  el: HTMLIFrameElement | undefined;
  readonly #owner: FrameOwner;
  #port: MessagePort | undefined;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #tries = 0;
  /** In this round. */
  readonly #tried = new Set<string | undefined>();

  constructor(owner: FrameOwner) {
    this.#owner = owner;
  }

  load(): void {
    this.remove();
    const urls = this.#owner.urls();
    if (urls.every((url) => this.#tried.has(url))) this.#tried.clear();
    const url = urls.find((url) => !this.#tried.has(url));
    this.#tried.add(url);
    const waitMs = Math.min(WAIT_MAX_MS, RESPONSE_MS * 2 ** (this.#tries++ / urls.length));
    const giveUpAfter = (ms: number) => {
      clearTimeout(this.#timer);
      this.#timer = setTimeout(() => {
        this.load();
        const message = `${url} is not reachable, or its http.allowed_origins lacks ${location.origin}`;
        this.#owner.hear({ error: { name: 'not_loaded', message } });
      }, ms);
    };
    const el = document.createElement('iframe');
    el.src = `${url}/embed`;
    el.allow = 'microphone; clipboard-write; fullscreen';
    el.onload = () => {
      const { port1, port2 } = new MessageChannel();
      let isLost = false;
      port1.onmessage = ({ data }: MessageEvent<FromFrame>) => {
        if (isLost || port1 !== this.#port) return;
        clearTimeout(this.#timer);
        isLost = data.wants === 'reload';
        if (isLost) giveUpAfter(waitMs * Math.random());
        else this.#owner.hear(data);
      };
      this.#port = port1;
      giveUpAfter(waitMs);
      el.contentWindow?.postMessage('madang', new URL(el.src).origin, [port2]);
      this.#owner.loaded();
      this.tell({ urls });
    };
    giveUpAfter(LOAD_MS + waitMs);
    this.el = el;
    this.#owner.place(el);
  }

  tell(message: ToFrame): void {
    this.#port?.postMessage(message);
  }

  remove(): void {
    clearTimeout(this.#timer);
    this.#port?.close();
    this.#port = undefined;
    this.el?.remove();
  }
}
