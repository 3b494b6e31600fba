// @ts-check
// The sections into which the user sorts rooms: what the server has, and the edits that wait for it (sync/sections.js).
// An edit says what should be, so it can be applied twice, and to what another device has changed meanwhile.

/** @import { State } from '../types.js' */

/**
 * @typedef {{ id: string, name: string, rooms: string[], folded: boolean }} Section
 * @typedef {{ version: number, sections: Section[] }} StoredSections
 * @typedef {StoredSections & { edits: SectionEdit[] }} OwnSections
 */

/**
 * `before` is the section or the room that follows, or null at the end. A room with `to: null` is in no section.
 * @typedef {{ kind: 'create' | 'rename', id: string, name: string }
 *   | { kind: 'fold', id: string, folded: boolean }
 *   | { kind: 'delete', id: string }
 *   | { kind: 'reorder', id: string, before: string | null }
 *   | { kind: 'move', room: string, to: string | null, before: string | null }} SectionEdit
 */

export const SECTIONS_MAX = 50;

/**
 * @template Item
 * @param {Item[]} list
 * @param {Item} item
 * @param {number} at At the end if it is -1.
 */
const inserted = (list, item, at) => (at < 0 ? [...list, item] : [...list.slice(0, at), item, ...list.slice(at)]);

/**
 * An edit of a section that is gone changes nothing.
 * @param {Section[]} list
 * @param {SectionEdit} edit
 * @returns {Section[]}
 */
export function applyEdit(list, edit) {
  if (edit.kind === 'move') {
    if (edit.before === edit.room || (edit.to !== null && !list.some(({ id }) => id === edit.to))) return list;
    return list.map((each) => {
      const rooms = each.rooms.filter((room) => room !== edit.room);
      const at = edit.before === null ? -1 : rooms.indexOf(edit.before);
      return { ...each, rooms: each.id === edit.to ? inserted(rooms, edit.room, at) : rooms };
    });
  }
  const section = list.find(({ id }) => id === edit.id);
  if (section === undefined)
    return edit.kind === 'create' ? [...list, { id: edit.id, name: edit.name, rooms: [], folded: false }] : list;
  const others = list.filter((each) => each !== section);
  /** @param {Partial<Section>} fields */
  const changed = (fields) => list.map((each) => (each === section ? { ...each, ...fields } : each));
  switch (edit.kind) {
    case 'create':
      return list;
    case 'rename':
      return changed({ name: edit.name });
    case 'fold':
      return changed({ folded: edit.folded });
    case 'delete':
      return others;
    case 'reorder': {
      const at = others.findIndex(({ id }) => id === edit.before);
      return edit.before === edit.id ? list : inserted(others, section, at);
    }
  }
}

/**
 * The sections as the user has left them.
 * @param {State} state
 */
export const shownSections = ({ sections: own }) => own?.edits.reduce(applyEdit, own.sections) ?? [];

/** @type {(state: State, change: (own: OwnSections) => Partial<OwnSections>) => State} */
const withOwn = (state, change) =>
  state.sections === null ? state : { ...state, sections: { ...state.sections, ...change(state.sections) } };

export const sections = {
  /**
   * What was read replaces the version `known`, also with a lower one: the server may have been restored. Whatever else
   * is there may be newer than the input.
   * @param {State} state
   * @param {StoredSections & { known?: number }} input
   * @returns {State}
   */
  sections_heard(state, { version, sections, known }) {
    const own = state.sections;
    if (own !== null && version <= own.version && own.version !== known) return state;
    return { ...state, sections: { version, sections, edits: own?.edits ?? [] } };
  },

  /** @type {(state: State, input: { edit: SectionEdit }) => State} */
  sections_edited: (state, { edit }) => withOwn(state, ({ edits }) => ({ edits: [...edits, edit] })),

  /**
   * The server has stored these edits, or has refused them for good.
   * @type {(state: State, input: { edits: SectionEdit[] }) => State}
   */
  section_edits_ended: (state, input) =>
    withOwn(state, ({ edits }) => ({ edits: edits.filter((edit) => !input.edits.includes(edit)) })),
};
