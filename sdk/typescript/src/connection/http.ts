// Requests over HTTP: to log in, and for files.

import type { Problem } from '../api.js';
import { firstOf, reasonOf } from '../deferred.js';
import { MadangError, offline } from '../errors.js';

/** For refusals without a problem document: those of proxies, and all answers to HEAD. */
const NAMES: Readonly<Record<number, string>> = {
  401: 'unauthenticated',
  403: 'forbidden',
  404: 'not_found',
  409: 'conflict',
  410: 'gone',
  413: 'too_large',
  429: 'rate_limited',
};
const TEMPORARY = new Set([408, 423, 425, 429]);
/** A file that does not move for this long is given up. After its last byte the server may still copy it. */
const STALLED_MS = 60_000;

export interface HttpRequest {
  method: 'GET' | 'HEAD' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  /** An address with its path. */
  url: string;
  token?: string;
  headers?: Record<string, string>;
  body?: string | Blob;
  signal?: AbortSignal | undefined;
  timeoutMs: number;
  /** Tells how many bytes of the body have left, where the platform knows it. */
  onSent?: ((bytes: number) => void) | undefined;
}

/** Resolves with an answer of 2xx. Rejects with the server's error, or with `offline` if there was no answer. */
export async function request(asked: HttpRequest): Promise<Response> {
  const { method, url, token, headers, body, signal, timeoutMs, onSent } = asked;
  const [limit, timer] = timeLimit(timeoutMs);
  const sent = {
    method,
    headers: { ...(token !== undefined && { authorization: `Bearer ${token}` }), ...headers },
    ...(body !== undefined && { body }),
    signal: signal === undefined ? limit : firstOf(signal, limit),
  };
  const useXhr = onSent !== undefined && typeof XMLHttpRequest !== 'undefined';
  let response: Response;
  try {
    response = await (useXhr ? fetchWithProgress(url, sent, onSent) : fetch(url, sent));
  } catch {
    throw signal?.aborted ? reasonOf(signal) : offline();
  } finally {
    clearTimeout(timer);
  }
  if (response.ok) return response;
  throw refusal(response.status, (await response.json().catch(() => null)) as Problem | null);
}

/** Posts JSON before there is a connection: to sign up, log in, or set up a second factor. */
export async function post<Answer>(url: string, fields: unknown, timeoutMs: number, token?: string): Promise<Answer> {
  const headers = { 'content-type': 'application/json' };
  const response = await request({
    method: 'POST',
    url,
    headers,
    body: JSON.stringify(fields),
    timeoutMs,
    ...(token && { token }),
  });
  return (await response.json()) as Answer;
}

/** Ends a session, if it has not ended already: a log-out may be repeated, or come from several tabs. */
export async function endSession(url: string, token: string, timeoutMs: number): Promise<void> {
  try {
    await request({ method: 'POST', url: `${url}/v1/logout`, token, timeoutMs });
  } catch (error) {
    if ((error as MadangError).name !== 'unauthenticated') throw error;
  }
}

/** React Native has no `AbortSignal.timeout`. Its `fetch` resolves after the whole body, and the timer may end then. */
function timeLimit(ms: number): [AbortSignal, ReturnType<typeof setTimeout>?] {
  if (AbortSignal.timeout !== undefined) return [AbortSignal.timeout(ms)];
  const late = new AbortController();
  return [late.signal, setTimeout(() => late.abort(), ms)];
}

interface Sent {
  method: string;
  headers: Record<string, string>;
  body?: string | Blob;
  signal: AbortSignal;
}

/** `fetch` does not tell how much of a body has left. */
function fetchWithProgress(url: string, sent: Sent, onSent: (bytes: number) => void): Promise<Response> {
  const { method, headers, body, signal } = sent;
  return new Promise((resolve, reject) => {
    const xhr = new XMLHttpRequest();
    const abort = () => xhr.abort();
    let stalled: ReturnType<typeof setTimeout> | undefined;
    const moved = () => {
      clearTimeout(stalled);
      stalled = setTimeout(abort, STALLED_MS);
    };
    xhr.open(method, url);
    for (const [name, value] of Object.entries(headers)) xhr.setRequestHeader(name, value);
    xhr.upload.onprogress = ({ loaded }) => {
      moved();
      onSent(loaded);
    };
    xhr.onload = () => {
      const lines = xhr.getAllResponseHeaders().trim().split(/\r?\n/);
      const pairs = lines.map((line) => /^(.+?): ?(.*)$/.exec(line)).filter((pair) => pair !== null);
      const answered = Object.fromEntries(pairs.map(([, name, value]) => [name, value])) as Record<string, string>;
      resolve(new Response(xhr.responseText || null, { status: xhr.status, headers: answered }));
    };
    xhr.onerror = xhr.onabort = () => reject(offline());
    xhr.onloadend = () => {
      clearTimeout(stalled);
      signal.removeEventListener('abort', abort);
    };
    signal.addEventListener('abort', abort);
    moved();
    xhr.send(body);
  });
}

/** `problem` is a document as of RFC 9457, if the answer had one. */
function refusal(status: number, problem: Problem | null): MadangError {
  return new MadangError({
    temporary: status >= 500 || TEMPORARY.has(status),
    ...problem,
    status,
    name: problem?.title ?? NAMES[status] ?? (status >= 500 ? 'unavailable' : 'bad_request'),
    message: problem?.detail ?? `HTTP ${status}`,
  });
}
