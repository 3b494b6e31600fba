// The dialog that asks a poll. It sends the poll itself, not through the outbox: what is refused can be corrected here.

import { h, isComposing } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { newId } from '../../sdk.js';
import { openDialog } from '../shared/dialog.js';
import { field, form, refuse, selectField, switchRow } from '../shared/form.js';

const ANSWERS_MAX = 20;
const ANSWER_LENGTH_MAX = 100;
const HOUR_MS = 3_600_000;
const LENGTHS = [
  ['poll.endsNever', ''],
  ['poll.endsInHour', HOUR_MS],
  ['poll.endsInDay', 24 * HOUR_MS],
  ['poll.endsInThreeDays', 3 * 24 * HOUR_MS],
  ['poll.endsInWeek', 7 * 24 * HOUR_MS],
];

/** `place` has the fields that put the poll into a thread. */
export function newPollDialog(app, room, place) {
  const question = field(t('poll.question'), { name: 'question', autocomplete: 'off', autofocus: true });
  const answers = answerFields();
  question.input.addEventListener('keydown', answers.onkeydown);
  const toggle = (name, label, hint) => switchRow(label, false, () => {}, { name }, hint);
  const ends = selectField(
    t('poll.length'),
    'for_ms',
    LENGTHS.map(([key, for_ms]) => [for_ms, t(key)]),
  );
  /** A poll → its cid, so that a second try after a lost answer asks it once. */
  const cids = new Map();

  async function ask({ elements }, close) {
    const text = question.input.value.trim();
    if (text === '') return refuse(question.input, t('poll.needsQuestion'));
    const given = answers.read();
    if (given === null) return;
    const content = {
      type: 'poll',
      answers: given,
      multiple: elements.multiple.checked,
      secret: elements.secret.checked,
    };
    if (ends.input.value !== '') content.for_ms = Number(ends.input.value);
    const key = JSON.stringify([text, content]);
    if (!cids.has(key)) cids.set(key, newId());
    const poll = { room, cid: cids.get(key), text, content, ...place, ...app.sync.readMarks.sending(room, place) };
    await app.call('send', poll);
    close();
    if (place.thread === undefined) app.showNewest(room);
  }

  openDialog(t('poll.new'), (close) =>
    form({
      fields: [
        question.el,
        answers.el,
        toggle('multiple', t('poll.multiple')),
        toggle('secret', t('poll.secret'), t('poll.secretHint')),
        ends.el,
      ],
      submit: t('poll.ask'),
      action: (el) => ask(el, close),
    }),
  );
}

/** Two fields, and one more whenever the last is written in. */
function answerFields() {
  const el = h('div', { class: 'poll-fields' });
  const inputs = [];

  function add() {
    const props = { name: 'answer', autocomplete: 'off', maxlength: ANSWER_LENGTH_MAX, oninput: grow, onkeydown };
    const made = field(t('poll.answer', { n: inputs.length + 1 }), props);
    inputs.push(made.input);
    el.append(made.el);
  }

  /** Enter leads to the next answer, and from the last one to the button: a poll cannot be edited. */
  function onkeydown(key) {
    if (key.key !== 'Enter' || isComposing(key)) return;
    key.preventDefault();
    (inputs[inputs.indexOf(key.target) + 1] ?? key.target.form.querySelector('[type=submit]')).focus();
  }

  function grow() {
    if (inputs.at(-1).value !== '' && inputs.length < ANSWERS_MAX) add();
  }

  /** The answers without the empty fields. Null if they cannot be used: then a field says why. */
  function read() {
    const values = inputs.map(({ value }) => value.trim().replaceAll('\t', ' '));
    const given = values.filter(Boolean);
    const twice = values.findIndex((value, at) => value !== '' && values.indexOf(value) < at);
    if (twice >= 0) refuse(inputs[twice], t('poll.answerTwice'));
    else if (given.length < 2) refuse(inputs[values.indexOf('')], t('poll.needsAnswers'));
    else return given;
    return null;
  }

  add();
  add();
  return { el, read, onkeydown };
}
