// A file as the pickers of React Native and Expo return it: only its address on the device.

import { MadangError } from './errors.js';

export interface PickedFile {
  /** Such as `file:///…` or `content://…`. */
  uri: string;
  name?: string | null | undefined;
  fileName?: string | null | undefined;
  mimeType?: string | null | undefined;
  /** Counts only if it is a media type. Expo says `image` here. */
  type?: string | null | undefined;
}

export const isPicked = (file: Blob | PickedFile): file is PickedFile => 'uri' in file && !(file instanceof Blob);

/** Only `XMLHttpRequest` reads such addresses on both systems. The bytes stay in native memory. */
export function readPicked(file: PickedFile): Promise<{ blob: Blob; name: string; type: string }> {
  const { uri, name, fileName, mimeType, type } = file;
  return new Promise((resolve, reject) => {
    const fail = () =>
      reject(new MadangError({ name: 'file_unreadable', message: `cannot read ${uri.slice(0, 200)}: pick it again` }));
    if (typeof XMLHttpRequest === 'undefined') return fail();
    const xhr = new XMLHttpRequest();
    xhr.open('GET', uri);
    xhr.responseType = 'blob';
    xhr.onerror = fail;
    xhr.onload = () => {
      const blob = xhr.response as Blob | null;
      if (blob === null || xhr.status >= 300) return fail();
      resolve({
        blob,
        name: name || fileName || /^file:.*\/([^/]+)$/.exec(uri)?.[1] || 'file',
        type: mimeType || (type?.includes('/') ? type : blob.type),
      });
    };
    xhr.send();
  });
}
