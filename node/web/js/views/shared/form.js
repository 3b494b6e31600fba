// Form elements: labelled fields, switches, choices, and buttons that show errors.

import { h } from '../../dom.js';
import { errorText, loadSentences } from '../../i18n/index.js';

/** @import { Child, Props } from '../../types.js' */

let nextId = 1;

/**
 * A labelled input with an optional hint below it.
 * @template {'input' | 'select' | 'textarea'} [Tag='input']
 * @param {string} label
 * @param {Props & { tag?: Tag }} [props]
 * @param {string | null} [hint]
 * @returns {{ el: HTMLElement, input: HTMLElementTagNameMap[Tag] }}
 */
export function field(label, props = {}, hint = null) {
  const id = `field-${nextId++}`;
  const hintId = hint ? `${id}-hint` : null;
  const { tag = 'input', ...rest } = props;
  const input = h(tag, { id, 'aria-describedby': hintId, ...rest });
  const el = h(
    'div',
    { class: 'field' },
    h('label', { for: id }, label),
    input,
    hint && h('p', { class: 'hint', id: hintId }, hint),
  );
  return { el, input };
}

/** Shows below a field why its value cannot be used, until the user changes it. */
export function refuse(input, text) {
  const id = `${input.id}-problem`;
  document.getElementById(id)?.remove();
  const note = h('p', { class: 'problem', role: 'alert', id }, text);
  const clear = () => {
    note.remove();
    input.removeAttribute('aria-invalid');
    input.removeAttribute('aria-errormessage');
  };
  input.after(note);
  input.setAttribute('aria-invalid', 'true');
  input.setAttribute('aria-errormessage', id);
  input.addEventListener('input', clear, { once: true });
  input.focus();
}

/** Shows an error of the server at its field, if it names one of the form. */
function refuseField(form, error, text) {
  const name = error.name === 'already_exists' ? 'user' : error.field;
  const input = [...form.querySelectorAll('.field > [name]')].find((each) => each.name === name);
  if (input) refuse(input, text);
  return input !== undefined;
}

/**
 * A labelled select.
 * @param {string} label
 * @param {string} name
 * @param {string[][]} options `[value, text]` pairs.
 * @param {string | null} [hint]
 */
export function selectField(label, name, options, hint = null) {
  const select = field(label, { tag: 'select', name }, hint);
  select.input.append(...options.map(([value, text]) => h('option', { value }, text)));
  return select;
}

/** A switch that applies its change at once. If the server refuses, it goes back and shows the error. */
export function switchRow(label, on, apply, props = {}, hint = null) {
  const id = `field-${nextId++}`;
  const problem = h('p', { class: 'problem', role: 'alert' });
  const input = h('input', {
    id,
    type: 'checkbox',
    role: 'switch',
    checked: on,
    'aria-describedby': hint ? `${id}-hint` : null,
    onchange: run,
    ...props,
  });
  async function run() {
    const focused = document.activeElement === input;
    problem.textContent = '';
    input.disabled = true;
    try {
      await apply(input.checked);
    } catch (error) {
      input.checked = !input.checked;
      problem.textContent = errorText(error);
    }
    input.disabled = false;
    // The browser takes the focus from disabled elements.
    if (focused && document.activeElement === document.body) input.focus();
  }
  return h(
    'div',
    { class: 'switch-row' },
    h('label', { for: id }, h('span', { class: 'grow' }, label), input),
    hint && h('p', { class: 'hint', id: `${id}-hint` }, hint),
    problem,
  );
}

/** A group of radio buttons. `choices` are `[value, title, text]` rows. */
export function choice(legend, name, choices, onchange) {
  const rows = choices.map(([value, title, text], index) => {
    const input = h('input', { type: 'radio', name, value, checked: index === 0, onchange: () => onchange(value) });
    return h('label', { class: 'choice' }, input, h('span', {}, h('strong', {}, title), text && h('small', {}, text)));
  });
  return h('fieldset', { class: 'choices' }, h('legend', {}, legend), rows);
}

/** The fields whose content would be work to enter again. */
const TEXTS = 'textarea, input:is(:not([type]), [type=text], [type=url], [type=email], [type=number], [type=time])';

/** Whether a form within `el` has typed text, or people chosen by it, that it has not submitted. */
export const hasTyped = (el) =>
  [...el.querySelectorAll('[data-typed]')].some(
    (input) => input.value !== '' || input.parentElement.querySelector('.chips li') !== null,
  );

/**
 * A form that runs `action` on submit. The button is inactive meanwhile, and an error appears above it. `beside` is
 * another button.
 * @param {{ fields: Child | Child[], submit: string, action(el: HTMLFormElement): unknown, danger?: boolean, beside?: Child }} parts
 */
export function form({ fields, submit, action, danger = false, beside = null }) {
  const problem = h('p', { class: 'problem', role: 'alert' });
  const button = h('button', { type: 'submit', class: danger ? 'danger' : 'primary' }, submit);
  const el = h(
    'form',
    {
      novalidate: true,
      onsubmit: run,
      oninput: ({ target }) => target.toggleAttribute('data-typed', target.matches(TEXTS)),
    },
    fields,
    problem,
    h('div', { class: 'actions' }, [beside, button].filter(Boolean)),
  );
  async function run(submitted) {
    submitted.preventDefault();
    problem.textContent = '';
    await runOnce(button, act, (text, error) => {
      if (!refuseField(el, error, text)) problem.textContent = text;
    });
  }
  /** What was typed counts as saved, unless it comes back. */
  async function act() {
    const typed = el.querySelectorAll('[data-typed]');
    let isTaken = false;
    for (const input of typed) input.removeAttribute('data-typed');
    try {
      await action(el);
      isTaken = el.querySelector('[aria-invalid]') === null;
    } finally {
      if (!isTaken) for (const input of typed) input.toggleAttribute('data-typed', true);
    }
  }
  return el;
}

/**
 * Runs an action once, however often the button is pressed, and passes errors to `tell`. The button gets
 * `aria-disabled` instead of `disabled`, which would cost it the focus.
 */
export async function runOnce(button, action, tell) {
  if (button.getAttribute('aria-disabled') === 'true') return;
  button.setAttribute('aria-disabled', 'true');
  try {
    await action();
  } catch (error) {
    await loadSentences(error);
    tell(errorText(error), error);
  } finally {
    button.removeAttribute('aria-disabled');
  }
}

/** A button that runs one action and passes errors to `tell`. */
export function actionButton(label, onclick, props = {}, tell = () => {}) {
  const button = h('button', { type: 'button', ...props, onclick: () => runOnce(button, onclick, tell) }, label);
  return button;
}
