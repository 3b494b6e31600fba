// Files in messages: which of them are pictures or videos, and at what size they are shown.

/** Pictures that every browser shows. Others, such as HEIC, look like any file. */
const SHOWN_PICTURES = /^image\/(?:jpeg|png|gif|webp|avif|bmp)$/;

/** The largest picture in a message, in CSS pixels, and the smallest one that still has room for a button. */
const WIDTH_MAX = 320;
const HEIGHT_MAX = 360;
const WIDTH_MIN = 72;
/** Longer strips are cut off at their ends. */
const RATIO_MAX = 2.5;
/** Pictures whose size nobody knows. */
const UNKNOWN_BOX = { width: 240, height: 180 };

/** How a file that is still here will look in its message. The server has the last word (`type` in its answer). */
export function typeOf({ mime, duration_ms }) {
  if (SHOWN_PICTURES.test(mime)) return 'image';
  return duration_ms === undefined ? 'file' : 'voice';
}

/** Whether the page has the bytes of a content: on the server as `file`, or still here as `local`. */
export const isStoredHere = (content) => content?.file !== undefined || content?.local !== undefined;
export const isPicture = (message) => message.content?.type === 'image' && isStoredHere(message.content);
/** A video of a secret room is a file to download (state/secret.js). */
export const isVideo = ({ mime = '', encrypted }) => mime.startsWith('video/') && encrypted === undefined;

/** The size at which a picture or video stands in its message, before it is loaded. */
export function boxOf({ width, height }) {
  if (!(width > 0 && height > 0)) return UNKNOWN_BOX;
  const ratio = Math.min(RATIO_MAX, Math.max(1 / RATIO_MAX, width / height));
  const shown = Math.min(WIDTH_MAX, HEIGHT_MAX * ratio, Math.max(WIDTH_MIN, width));
  return { width: Math.round(shown), height: Math.round(shown / ratio) };
}

/** The end of a file name, such as `PDF`. */
export function endingOf({ name = '', mime = '' }) {
  const [, ending] = /\.([\p{L}\p{N}]{1,6})$/u.exec(name) ?? [];
  return (ending ?? mime.split('/')[1]?.split(/[;.+]/)[0] ?? '').toUpperCase();
}

/** The first reason not to take a file, or null. */
export function refusalOf({ size }, limits) {
  const bytes_max = limits?.file_bytes_max ?? 0;
  if (bytes_max === 0) return 'files.off';
  return size > bytes_max ? 'files.tooLarge' : null;
}
