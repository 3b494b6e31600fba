// What a product's page, `<madang-chat>` and its frame tell each other.

/** A `Response` stands for its text. The status 401 means null, and any other failure is like an exception. */
export type ChatResult = string | Response | null | Promise<string | Response | null>;

/** Gives a current token of the user, or null if nobody is logged in. If it throws, it is called again later. */
export type ChatToken = () => ChatResult;

/** The `id` stays the same when the user tries again. */
export interface ChatFirstMessage {
  id: string;
  text: string;
}

/** Makes a room for a first message, and gives its id. The element then asks for a token, and sends the message. */
export type ChatBegin = (message: ChatFirstMessage) => ChatResult;

/** CSS colours. All others are mixed from these. */
export type ChatColors = Partial<Record<'accent' | 'onAccent' | 'background' | 'text' | 'badge', string>>;

export type ChatTexts = Partial<
  Record<
    | 'title'
    | 'close'
    | 'connecting'
    | 'placeholder'
    | 'start'
    | 'noRooms'
    | 'noAccess'
    | 'pickRoom'
    | 'greeting'
    | 'begin'
    | 'guest'
    | 'ended',
    string
  >
>;

/** The `detail` of each event. Its type is the name with `madang-` in front. */
export interface ChatEvents {
  ready: { user: string };
  /** `threads` is the number of followed threads with unread replies, which `count` leaves out. */
  unread: { count: number; threads: number };
  press: { room: string; seq: number; button: string };
  room: { room: string | null };
  toggle: { open: boolean };
  error: { name: string; message: string };
}

export interface MadangChatElement extends HTMLElement {
  /** Assign it whenever the user changes. Null discards everything of the user before. */
  token: ChatToken | null;
  /** With it, users can begin a conversation, and so can a visitor, for whom `token` gives null. */
  begin: ChatBegin | null;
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
  mayBegin?: boolean;
  /** Messages wait, so a closed button loads the chat too. */
  mustSend?: boolean;
  /** It shows the live chat of one open room. */
  isLive?: boolean;
  /** That of a watch link. It comes as the token while there is no user. */
  code?: string | null;
}

/** @internal What a user has written in one room, and no node has yet. Frames add fields of their own. */
export interface Unsent {
  /** Empty for a visitor: it belongs to whoever she turns out to be. */
  user: string;
  /** Empty for a `first` message until its room is made. */
  room: string;
  first?: ChatFirstMessage;
  /** Whether it has messages to be sent, and not only drafts and failed ones. */
  waits?: boolean;
  /** The element that has it (unsent.ts). */
  holder?: number;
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
  /** The answer to a `claim`. */
  unsent?: Unsent[];
  /** `begin` has failed. Otherwise the frame is replaced. */
  notBegun?: true;
}

/** @internal */
export interface FromFrame extends Partial<ChatEvents> {
  /** A `token`; a `reload` at another node, since files are missing; a `restart` for another user; or its `end`. */
  wants?: 'token' | 'reload' | 'restart' | 'end';
  /** The addresses of the cluster. */
  urls?: readonly string[];
  isDrawn?: true;
  /** It asks for what earlier frames have left: of this user, and in this room unless that is null. */
  claim?: { user: string; room: string | null };
  /** All that it has, at each change after the first answer. */
  unsent?: Unsent[];
  begin?: Unsent & { first: ChatFirstMessage };
}
