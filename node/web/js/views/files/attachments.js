// The files that the user has chosen for a message: small previews above the composer, until they are sent or removed.

import { h, icon, iconButton } from '../../dom.js';
import { host } from '../../host.js';
import { lengthText, sizeText, t } from '../../i18n/index.js';
import { newId } from '../../sdk.js';
import { draftFiles } from '../../state/drafts.js';
import { refusalOf, typeOf } from '../../state/files.js';
import { mayUpload } from '../../state/permissions.js';
import { Hosted, v, vIconButton } from '../../vdom.js';
import { drawList } from '../shared/live-list.js';
import { openMenu } from '../shared/menu.js';
import { toast } from '../shared/toast.js';
import { fileNote } from './file-card.js';
import { setSource } from './source.js';

/** More files at once would be a mistake, and too many previews. */
const FILES_MAX = 50;
const NONE = [];
/** What a phone offers: its pictures, its camera, or any file. */
const SOURCES = [
  ['gallery', 'picture', { accept: 'image/*,video/*' }],
  ['camera', 'camera', { accept: 'image/*', capture: 'environment' }],
  ['anyFile', 'file', {}],
];

/** `key` is the key of the draft in the room `id`. */
export function attachmentsView(app, id, key) {
  const picker = h('input', { type: 'file', multiple: true, hidden: true, onchange: picked });
  const button = iconButton('attach', t('files.attach'), choose, { data: { do: 'attach' } });
  const list = h('ul', { class: 'attachments', 'aria-label': t('files.chosen') });
  const note = h('p', { class: 'hint', role: 'status' });
  const el = h('div', { class: 'attachments-box', hidden: true }, list, note, picker);
  let drawn = null;

  function choose() {
    if (matchMedia('(hover: hover)').matches) return pick({});
    openMenu(
      button,
      SOURCES.map(([name, icon, kind]) => ({ name, icon, label: t(`files.${name}`), run: () => pick(kind) })),
    );
  }

  function pick({ accept, capture }) {
    for (const [name, value] of Object.entries({ accept, capture }))
      if (value === undefined) picker.removeAttribute(name);
      else picker.setAttribute(name, value);
    picker.click();
  }

  function picked() {
    void addToDraft([...picker.files]);
    // The same file can be chosen again.
    picker.value = '';
  }

  /** Looks at the limits and keeps the bytes. `use(files)` gets what is left. `more` describes a recording. */
  async function add(files, use, more = {}) {
    const { limits, drafts } = app.store.state;
    const left = FILES_MAX - (drafts.get(key)?.files?.length ?? 0);
    if (files.length > left) toast(t('files.tooMany', { n: FILES_MAX }));
    const taken = files.slice(0, left).filter((file) => {
      const refusal = mayUpload(app.store.state) ? refusalOf(file, limits) : 'files.off';
      if (refusal) toast(t(refusal, { name: file.name, limit: sizeText(limits?.file_bytes_max ?? 0) }));
      return refusal === null;
    });
    const described = await Promise.all(taken.map((file) => describe(file, more)));
    if (described.length === 0) return;
    // Bytes that the state does not refer to are deleted with its next change, so `use` must come at once.
    described.forEach(({ id: cid }, n) => void app.files.put(cid, taken[n]));
    use(described);
  }

  const addToDraft = (files, more) =>
    add(files, (described) => app.store.dispatch({ type: 'files_chosen', room: id, key, files: described }), more);

  function update(state, editing) {
    const files = editing ? NONE : draftFiles(state, key);
    const off = !mayUpload(state);
    button.hidden = off || editing;
    const words = state.keepsFiles || host ? '' : t('files.notKept');
    if (note.textContent !== words) note.textContent = words;
    if (files === drawn) return;
    const focused = list.contains(document.activeElement);
    drawn = files;
    el.hidden = files.length === 0;
    drawList(files.map(preview), list);
    if (focused && files.length === 0) button.focus();
  }

  function preview(file) {
    const remove = () => app.store.dispatch({ type: 'file_removed', key, id: file.id });
    return v(
      'li',
      { key: file.id, class: 'attachment', title: file.name },
      v(Hosted, { build: () => (typeOf(file) === 'image' ? previewPicture(file) : previewName(file)) }),
      vIconButton('close', t('files.remove', { name: file.name }), remove, { 'data-do': 'remove-file' }),
    );
  }

  function previewPicture(file) {
    const image = h('img', { class: 'chequered', alt: '', draggable: 'false' });
    setSource(app, image, { room: id, content: { local: file.id } });
    return image;
  }

  return { el, button, add, addToDraft, update };
}

function previewName(file) {
  const parts =
    typeOf(file) === 'voice'
      ? [icon('mic'), h('bdi', {}, t('content.voice')), h('small', {}, lengthText(file.duration_ms / 1_000))]
      : [icon('file'), h('bdi', {}, file.name), fileNote(file)];
  return h('span', { class: 'attachment-name' }, parts);
}

/** What the page knows of a file before it is sent. Its `id` becomes the cid of its message. */
async function describe(file, more) {
  const mime = file.type || 'application/octet-stream';
  // macOS takes Hangul names apart.
  const name = (file.name || t('content.file')).normalize('NFC');
  const size = typeOf({ mime }) === 'image' ? await measure(file) : {};
  return { id: newId(), name, mime, bytes: file.size, ...size, ...more };
}

/** The size of a picture as it is shown, so turned as the camera says. */
async function measure(file) {
  const image = new Image();
  try {
    await new Promise((resolve, reject) => {
      image.onload = resolve;
      image.onerror = reject;
      image.src = URL.createObjectURL(file);
    });
    return { width: image.naturalWidth, height: image.naturalHeight };
  } catch {
    return {};
  } finally {
    URL.revokeObjectURL(image.src);
  }
}
