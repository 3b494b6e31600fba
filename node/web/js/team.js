// @ts-check
// The team's name and logo, wherever the page shows them. Without them it shows madang's own.

import { teamMemory } from './browser-storage.js';
import { h, logo } from './dom.js';
import { t } from './i18n/index.js';
import { signUpPolicy } from './sync/authentication.js';

/** @type {{ name: string, path: string, layout: string }} */
let team = teamMemory.read();
/** The number in the tab's title, or null on a page that has a title of its own. @type {number | null} */
let unread = null;

const name = () => team.name || t('app.name');

/**
 * An element with the name, which `loadTeam` keeps current.
 * @param {'h1' | 'span'} tag
 * @returns {HTMLElement}
 */
export const teamName = (tag) => h(tag, { class: 'team-name', dir: 'auto' }, name());

/**
 * The logo, which `loadTeam` keeps current.
 * @returns {HTMLElement}
 */
export const teamLogo = () => h('span', { class: 'team-logo' }, picture());

function picture() {
  if (team.path === '') return logo();
  const image = h('img', { class: 'logo', alt: '', src: team.path });
  image.addEventListener('error', () => image.replaceWith(logo()));
  return image;
}

/** @param {number} count The unread messages. */
export function showTitle(count) {
  unread = count;
  const title = count > 0 ? `(${count}) ${name()}` : name();
  if (document.title !== title) document.title = title;
}

/**
 * Reads both, and the team's layout, from the server, by HTTP unless the page has asked over its connection. If that
 * fails, the page shows what it knows.
 * @param {Promise<{ team_name?: string, team_logo?: string, layout?: string }>} response
 */
export async function loadTeam(response = signUpPolicy(null)) {
  const policy = await response.catch(() => null);
  if (policy === null) return;
  const now = { name: policy.team_name ?? '', path: policy.team_logo ?? '', layout: policy.layout ?? '' };
  if (now.name === team.name && now.path === team.path && now.layout === team.layout) return;
  team = now;
  teamMemory.write(team);
  dispatchEvent(new Event('layout-chosen'));
  for (const el of document.querySelectorAll('.team-name')) el.textContent = name();
  for (const el of document.querySelectorAll('.team-logo')) el.replaceChildren(picture());
  if (unread !== null) showTitle(unread);
}
