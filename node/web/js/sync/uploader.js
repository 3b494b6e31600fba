// Uploads the files of the outbox, in its order and a few at a time. The sender then sends their messages.

import { MadangError } from '../sdk.js';
import { toUpload } from '../state/outbox.js';

const AT_ONCE = 2;
/** Texts wait this long for a file before them. */
const HOLD_MS = 20_000;
/** The progress bar moves in steps of this part. */
const STEP = 0.01;

/** `client` is that of the SDK, which waits and repeats where that helps. `files` keeps the bytes (unsent-files.js). */
export function createUploader(store, client, files) {
  /** Cid → the abort controller of an upload on its way. */
  const running = new Map();

  /** Uploads what the outbox allows now. Runs after each change of the outbox or the connection. */
  function pump() {
    const wanted = toUpload(store.state.outbox);
    const cids = new Set(wanted.map(({ cid }) => cid));
    for (const [cid, controller] of running) if (!cids.has(cid)) controller.abort();
    if (store.state.connection.state !== 'online') return;
    for (const entry of wanted) {
      if (running.size >= AT_ONCE) break;
      if (!running.has(entry.cid)) void upload(entry);
    }
  }

  async function upload({ room, cid, file }) {
    const controller = new AbortController();
    running.set(cid, controller);
    const holding = setTimeout(() => store.dispatch({ type: 'upload_slowed', room, cid }), HOLD_MS);
    let outcome = null;
    try {
      const blob = await readable(await files.get(cid));
      const stored = await client.upload(room, blob, {
        name: file.name,
        type: file.mime,
        signal: controller.signal,
        ...(file.upload && { upload: file.upload }),
        onStart: (upload) => store.dispatch({ type: 'upload_created', room, cid, upload }),
        onProgress: progressOf(cid, blob.size, controller.signal),
      });
      files.uploaded(cid, stored.file);
      outcome = { type: 'upload_finished', room, cid, stored };
    } catch (error) {
      // A file whose client was closed waits for the next connection, if there is one.
      if (client.state.state !== 'closed')
        outcome = { type: 'send_failed', room, cid, error: error.name, detail: { ...error, at_ms: Date.now() } };
    }
    clearTimeout(holding);
    running.delete(cid);
    if (outcome !== null && !controller.signal.aborted) store.dispatch(outcome);
    pump();
  }

  function progressOf(cid, bytes, signal) {
    let shown = 0;
    return (sent) => {
      const part = Math.min(1, sent / bytes);
      if (signal.aborted || Math.abs(part - shown) < STEP) return;
      shown = part;
      store.dispatch({ type: 'upload_moved', cid, part });
    };
  }

  /** The user no longer wants to send a file. */
  function cancel(room, cid) {
    const upload = store.state.outbox.get(room)?.find((entry) => entry.cid === cid)?.file?.upload;
    store.dispatch({ type: 'send_discarded', room, cid });
    // The server also forgets unfinished uploads by itself.
    if (upload)
      client
        .request(`/v1/rooms/${room}/uploads/${upload}`, { method: 'DELETE', headers: { 'tus-resumable': '1.0.0' } })
        .catch(() => {});
  }

  return { pump, cancel };
}

/** The browser may have lost the bytes, or the user may have deleted the file on the disk. */
async function readable(blob) {
  try {
    await blob.slice(0, 1).arrayBuffer();
    return blob;
  } catch {
    throw new MadangError({ name: 'file_lost', message: 'the file is gone' });
  }
}
