// What can go wrong: the errors of the server, and a few of the client itself.

/** An error as the server writes it, over WebSocket or, as a problem document, over HTTP. */
export interface ErrorFields {
  name: string;
  message: string;
  code?: number;
  temporary?: boolean;
  retry_after_ms?: number;
  status?: number;
  length?: number | undefined;
  reason?: string | null | undefined;
  field?: string | null | undefined;
  limit?: number | null | undefined;
  user?: string | null | undefined;
  note?: string | null | undefined;
}

/** The fields that only some errors have. */
const DETAILS = ['length', 'reason', 'field', 'limit', 'user', 'note'] as const;

/**
 * A refusal by the server, or an error of the client. `name` says which one: the server's are in docs/protocol.md, the
 * client's in the README.
 */
export class MadangError extends Error {
  // With `declare` they cost a closed button no bytes.
  /** The number of a server's error, or the close code that led to `logged_out` or `refused`. Else it is 0. */
  declare readonly code: number;
  /** Whether the same may succeed later. */
  declare readonly temporary: boolean;
  /** How long the server wants the client to wait, or 0. */
  declare readonly retryAfterMs: number;
  /** The status of an answer over HTTP, or 0. */
  declare readonly status: number;
  /** Of `wrong_offset`: the byte from which to send again. */
  declare readonly length: number | undefined;
  /** The cause, if the error has several, such as `room_full`. */
  declare readonly reason: string | undefined;
  /** The field of the request that is wrong. */
  declare readonly field: string | undefined;
  /** The limit that is reached. */
  declare readonly limit: number | undefined;
  /** The user whom it is about. */
  declare readonly user: string | undefined;
  /** What the staff, or the operator's content hook, gave as the reason. */
  declare readonly note: string | undefined;

  constructor(fields: ErrorFields) {
    super(fields.message);
    this.name = fields.name;
    this.code = fields.code ?? 0;
    this.temporary = fields.temporary ?? false;
    this.retryAfterMs = fields.retry_after_ms ?? 0;
    this.status = fields.status ?? 0;
    for (const each of DETAILS) (this as Record<typeof each, unknown>)[each] = fields[each] ?? undefined;
  }
}

/** @internal The error for another tab, where `new MadangError` makes it again. As a method, a closed button would load it. */
export function fieldsOf(error: MadangError): ErrorFields {
  const { name, message, code, temporary, retryAfterMs: retry_after_ms } = error;
  const details = DETAILS.filter((each) => error[each] !== undefined).map((each) => [each, error[each]] as const);
  return { name, message, code, temporary, retry_after_ms, ...Object.fromEntries(details) };
}

export const offline = () =>
  new MadangError({ name: 'offline', message: 'there is no connection to the server', temporary: true });

/** `offline` before anything was sent: a repeat is harmless whatever was asked for. */
export class NotSent extends MadangError {
  constructor() {
    super(fieldsOf(offline()));
  }
}

export const timedOut = (what: string) =>
  new MadangError({ name: 'timeout', message: `${what} was not answered in time`, temporary: true });

export const closed = () => new MadangError({ name: 'closed', message: 'the client was closed' });

/** Whatever was thrown, as an error of this class. */
export function asMadangError(error: unknown): MadangError {
  if (error instanceof MadangError) return error;
  const message = error instanceof Error ? error.message : String(error);
  return Object.assign(new MadangError({ name: 'internal', message }), { cause: error });
}

/**
 * For work in the background, whose failures nobody sees. An error in the program, ours or the application's, goes to the
 * console. Returns whether it is one: then another try would fail alike.
 */
export function reportBug(error: unknown): boolean {
  const cause = error instanceof MadangError ? error.cause : error;
  const isBug = [TypeError, ReferenceError, RangeError].some((kind) => cause instanceof kind);
  if (isBug) console.error('madang:', cause);
  return isBug;
}
