// What a product's page, `<madang-chat>` and its frame tell each other.

/** Gives a current token of the user, or null if nobody is logged in. If it throws, it is called again later. */
export type ChatToken = () => string | null | Promise<string | null>;

/** CSS colours. All others are mixed from these. */
export type ChatColors = Partial<Record<'accent' | 'onAccent' | 'background' | 'text' | 'badge', string>>;

export type ChatTexts = Partial<
  Record<'title' | 'close' | 'connecting' | 'placeholder' | 'start' | 'noRooms' | 'noAccess' | 'pickRoom', string>
>;

/** The `detail` of each event. Its type is the name with `madang-` in front. */
export interface ChatEvents {
  ready: { user: string };
  unread: { count: number };
  press: { room: string; seq: number; button: string };
  room: { room: string | null };
  toggle: { open: boolean };
  error: { name: string; message: string };
}

export interface MadangChatElement extends HTMLElement {
  /** Assigning it discards everything of the user before. */
  token: ChatToken | null;
  colors: ChatColors;
  texts: ChatTexts;
  open: boolean;
  readonly unread: number;
  /** Opens the chat, and goes to this room of the list. */
  show(room: string): void;
}

/** @internal */
export interface FrameSettings {
  room: string | null;
  isShown: boolean;
  language: 'en' | 'ko';
  scheme: string;
  font: string;
  colors: ChatColors;
  texts: ChatTexts;
}

/**
 * @internal A package meets nodes of other releases. So these messages only ever grow, and each side ignores what it
 * does not know.
 */
export interface ToFrame {
  settings?: FrameSettings;
  token?: { token: string } | 'later' | 'logged_out';
  /** Where else the first connection may be made. */
  urls?: readonly string[];
  fontFile?: ArrayBuffer;
  show?: string;
}

/** @internal */
export interface FromFrame extends Partial<ChatEvents> {
  /** A `token`; a `reload` at another node, since files are missing; a `restart` for another user; or its `end`. */
  wants?: 'token' | 'reload' | 'restart' | 'end';
  /** The addresses of the cluster. */
  urls?: readonly string[];
  isDrawn?: true;
}
