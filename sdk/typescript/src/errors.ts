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

const DETAILS = ['field', 'limit', 'user', 'note'] as const;

/**
 * A refusal by the server, or an error of the client. `name` says which one: the server's are in docs/protocol.md, the
 * client's in the README.
 */
export class MadangError extends Error {
  /** The number of a server's error, or the close code that led to `logged_out` or `refused`. Else it is 0. */
  readonly code: number;
  /** Whether the same may succeed later. */
  readonly temporary: boolean;
  /** How long the server wants the client to wait, or 0. */
  readonly retryAfterMs: number;
  /** The status of an answer over HTTP, or 0. */
  readonly status: number;
  /** Of `wrong_offset`: the byte from which to send again. */
  readonly length: number | undefined;
  /** The cause, if the error has several, such as `room_full`. */
  readonly reason: string | undefined;
  /** The field of the request that is wrong. */
  declare readonly field?: string;
  /** The limit that is reached. */
  declare readonly limit?: number;
  /** The user whom it is about. */
  declare readonly user?: string;
  /** What the staff, or the operator's content hook, gave as the reason. */
  declare readonly note?: string;

  constructor(fields: ErrorFields) {
    const { name, message, code = 0, temporary = false, retry_after_ms = 0, status = 0, length, reason } = fields;
    super(message);
    this.name = name;
    this.code = code;
    this.temporary = temporary;
    this.retryAfterMs = retry_after_ms;
    this.status = status;
    this.length = length;
    this.reason = reason ?? undefined;
    Object.assign(this, detailsOf(fields));
  }
}

/** Those that it has. */
const detailsOf = (error: Pick<ErrorFields, (typeof DETAILS)[number]>) =>
  Object.fromEntries(DETAILS.filter((name) => name in error).map((name) => [name, error[name]]));

/** @internal The error for another tab, where `new MadangError` makes it again. As a method, a closed button would load it. */
export function fieldsOf(error: MadangError): ErrorFields {
  const { name, message, code, temporary, retryAfterMs: retry_after_ms, length, reason } = error;
  return {
    name,
    message,
    code,
    temporary,
    retry_after_ms,
    ...(length !== undefined && { length }),
    ...(reason && { reason }),
    ...detailsOf(error),
  };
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
