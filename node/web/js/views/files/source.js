// Gives pictures, videos and links the address of their file.

import { t } from '../../i18n/index.js';
import { sized } from '../../sync/file-addresses.js';
import { toast } from '../shared/toast.js';

/**
 * Sets `src` of an element. Its address may have expired, so it is renewed once after an error. `failed()` runs if the
 * file cannot be shown. While the element waits for an address, such as without a connection, it has the class `unloaded`:
 * browsers would draw it as a broken picture.
 */
export function setSource(app, el, { room, content, size, failed = () => {} }) {
  let renewed = false;
  const show = (address) => {
    if (address === null) return failed();
    const source = app.addresses.sourceOf(sized(address, size));
    if (typeof source !== 'string') return waitFor(source, renew);
    el.src = source;
    el.classList.remove('unloaded');
  };
  const waitFor = (address, ifNone = failed) => {
    el.classList.add('unloaded');
    void address.then((found) => (found === null ? ifNone() : show(found)));
  };
  const renew = () => {
    if (renewed) return failed();
    renewed = true;
    waitFor(app.addresses.renew(room, content));
  };
  el.addEventListener('error', renew);
  const known = app.addresses.peek(content);
  if (known === null) waitFor(app.addresses.find(room, content));
  else show(known);
}

/** Sets `href` of a link that downloads a file, and renews it if it has expired before the click. */
export function setDownload(app, link, room, content) {
  const show = (address) => {
    if (address === null) return false;
    link.href = address.startsWith('blob:') ? address : `${address}&download=1`;
    return true;
  };
  link.setAttribute('download', content.name ?? '');
  link.addEventListener('click', (press) => {
    const { href } = link;
    if (show(app.addresses.peek(content)) && href !== '') return;
    press.preventDefault();
    void app.addresses.find(room, content).then((address) => {
      if (show(address)) link.click();
      else if (content.encrypted) toast(t('secret.notDownloaded'));
    });
  });
  if (show(app.addresses.peek(content))) return;
  // An encrypted file has an address only once it is downloaded, which waits for the click.
  if (content.encrypted) link.href = location.hash;
  else void app.addresses.find(room, content).then(show);
}
