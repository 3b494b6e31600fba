// Records a voice message. A click starts and the send button ends it. Whoever holds the button sends by letting go, and
// cancels by sliding away.

import { h, iconButton } from '../../dom.js';
import { lengthText, t } from '../../i18n/index.js';
import { toast } from '../shared/toast.js';
import { reasonOf, recordingName, recordingProblem, startRecording } from './recording.js';

/** A shorter press is a click. */
const HOLD_MS = 500;
/** Sliding this far away from the button cancels. */
const AWAY_PX = 90;
/** Shorter recordings are slips. */
const LENGTH_MIN_MS = 400;
const LENGTH_MAX_MS = 60 * 60_000;
/** The bar shows the last levels. */
const BARS = 40;

/**
 * Returns the `button` that starts and the `bar` that replaces the composer meanwhile. `send(file)` gets the recording,
 * and `keep(file)` one that the user has neither sent nor discarded. `changed(on)` hears when the bar comes and goes.
 */
export function voiceRecorder({ send, keep, changed }) {
  const clock = h('span', { class: 'recorder-time', role: 'timer' }, lengthText(0));
  const levels = h('span', { class: 'recorder-levels', 'aria-hidden': 'true' });
  const hint = h('span', { class: 'recorder-hint' });
  const finishButton = iconButton('send', t('voice.send'), () => finish(send), {
    class: 'icon-button send',
    data: { do: 'send-voice' },
  });
  const bar = h(
    'div',
    { class: 'recorder', role: 'group', 'aria-label': t('voice.recording'), hidden: true, onkeydown: pressed },
    iconButton('close', t('voice.cancel'), () => cancel(), { data: { do: 'cancel-voice' } }),
    h('span', { class: 'recorder-dot' }),
    clock,
    levels,
    hint,
    finishButton,
  );
  const button = iconButton('mic', t('voice.record'), clicked, { data: { do: 'record' }, onpointerdown: held });
  /** What records now, or null. `starting` is true until the browser has the microphone. */
  let recording = null;
  let starting = false;
  let gone = false;
  let startedMs = 0;
  let ticking = 0;
  /** Where and when the button went down, while it is held. */
  let press = null;

  /** A mouse or finger starts on the way down, so this click is one of the keyboard. */
  function clicked(click) {
    if (click.detail === 0) void start();
  }

  function held(down) {
    if (down.button !== 0 || recording || starting) return;
    press = { x: down.clientX, y: down.clientY, at_ms: Date.now() };
    for (const [name, listener] of Object.entries(LISTENERS)) addEventListener(name, listener);
    void start();
  }

  const isAway = ({ clientX, clientY }) => Math.hypot(clientX - press.x, clientY - press.y) > AWAY_PX;
  const LISTENERS = {
    pointermove: (move) => bar.classList.toggle('leaving', isAway(move)),
    pointerup(up) {
      const wasHeld = Date.now() - press.at_ms > HOLD_MS && recording !== null;
      const away = isAway(up);
      letGo();
      if (wasHeld && away) cancel();
      else if (wasHeld) void finish(send);
    },
    pointercancel: () => letGo(),
  };

  function letGo() {
    press = null;
    bar.classList.remove('leaving');
    hint.textContent = '';
    for (const [name, listener] of Object.entries(LISTENERS)) removeEventListener(name, listener);
  }

  async function start() {
    const problem = recordingProblem();
    if (problem !== null) return toast(t(problem));
    starting = true;
    try {
      recording = await startRecording(showLevel);
    } catch (error) {
      toast(t(reasonOf(error)));
      return;
    } finally {
      starting = false;
    }
    if (gone) return recording.cancel();
    startedMs = Date.now();
    levels.replaceChildren();
    tick();
    ticking = setInterval(tick, 250);
    hint.textContent = press === null ? '' : t('voice.letGo');
    addEventListener('beforeunload', askFirst);
    bar.hidden = false;
    changed(true);
    finishButton.focus();
  }

  /** A page that goes has no time to finish a recording. */
  const askFirst = (leaving) => leaving.preventDefault();

  function tick() {
    const length_ms = Date.now() - startedMs;
    clock.textContent = lengthText(length_ms / 1_000);
    if (length_ms > LENGTH_MAX_MS) void finish(keep);
  }

  function showLevel(level) {
    const line = h('i', {});
    line.style.height = `${Math.max(8, level)}%`;
    levels.append(line);
    if (levels.childElementCount > BARS) levels.firstElementChild.remove();
  }

  function pressed(key) {
    if (key.key !== 'Escape') return;
    key.stopPropagation();
    cancel();
  }

  function cancel() {
    recording?.cancel();
    ended();
  }

  async function finish(use) {
    const { stop } = recording ?? {};
    if (stop === undefined) return;
    ended();
    const { blob, duration_ms, waveform } = await stop();
    if (duration_ms < LENGTH_MIN_MS || blob.size === 0) return toast(t('voice.tooShort'));
    const file = new File([blob], recordingName(blob.type), { type: blob.type });
    use(file, { duration_ms, waveform });
  }

  function ended() {
    recording = null;
    clearInterval(ticking);
    removeEventListener('beforeunload', askFirst);
    if (bar.hidden) return;
    bar.hidden = true;
    changed(false);
  }

  function destroy() {
    gone = true;
    letGo();
    void finish(keep);
  }

  return { button, bar, destroy };
}
