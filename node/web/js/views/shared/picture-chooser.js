// A picture of a user or a room, and the buttons that change it.

import { h } from '../../dom.js';
import { errorText, t } from '../../i18n/index.js';
import { lacks } from '../../state/permissions.js';
import { actionButton } from './form.js';

/** With these types iPhones send a JPEG instead of HEIC, which few browsers show. */
const ACCEPTED = 'image/jpeg,image/png,image/gif,image/webp';

/**
 * `{ face, buttons }`: the avatar, and what stands below it. A server without files takes no pictures. `draw(address)`
 * returns the avatar with the picture at that address, or else with the stored one. `has()` says whether one is stored,
 * `set(file)` and `unset()` change it.
 */
export function pictureChooser(app, { draw, has, set, unset, permission }) {
  const face = h('div', { class: 'own-face' });
  const problem = h('p', { class: 'problem', role: 'alert' });
  const picker = h('input', { type: 'file', accept: ACCEPTED, hidden: true, 'aria-label': t('picture.choose') });
  const choose = actionButton('', () => picker.click(), { data: { do: 'choose-picture' } });
  const remove = actionButton(t('picture.remove'), () => change(null, unset), {
    class: 'quiet',
    data: { do: 'remove-picture' },
  });
  let busy = false;

  const drawFace = (shown) => face.replaceChildren(draw(shown));

  function drawButtons() {
    const picture = has();
    choose.textContent = t(busy ? 'picture.sending' : picture ? 'picture.change' : 'picture.choose');
    if (!picture && document.activeElement === remove) choose.focus();
    remove.hidden = !picture;
  }

  /** Shows the picture at the address `shown` from now on, unless the server refuses it. */
  async function change(shown, action) {
    if (busy) return;
    busy = true;
    problem.textContent = '';
    if (shown) drawFace(shown);
    drawButtons();
    try {
      await action();
      if (!shown) drawFace();
    } catch (error) {
      problem.textContent = problemText(error);
      drawFace();
    }
    busy = false;
    drawButtons();
    if (shown) URL.revokeObjectURL(shown);
  }

  picker.onchange = () => {
    const [file] = picker.files;
    // The same file can be chosen again.
    picker.value = '';
    if (file) void change(URL.createObjectURL(file), () => set(file));
  };
  drawFace();
  drawButtons();
  const takesPictures = app.store.state.limits?.file_bytes_max !== 0 && !lacks(app.store.state, permission);
  return { face, buttons: takesPictures && h('div', { class: 'own-picture' }, choose, remove, picker, problem) };
}

function problemText(error) {
  if (error.status === 413) return t('picture.tooLarge');
  return error.status === 415 ? t('picture.wrong') : errorText(error);
}
