// What the page knows of people from their profiles: names, pictures, and who is a bot.

import { t } from '../i18n/index.js';

/** The user under whose name a product's server writes and acts. It has no profile. */
export const SYSTEM = '_server';

/** Deleted users and the system have a name in the language of the page. */
const nameOf = ({ user, display_name, deleted }) =>
  user === SYSTEM ? t('server.name') : deleted ? t('delete.user') : display_name;

/** A user where the page shows ids, as on the staff page. */
export const handleOf = (user) => (user === SYSTEM ? t('server.name') : `@${user}`);

/** Who wrote a message, as readers know them. Each webhook shows a name of its own. */
export const authorName = ({ names }, { user, webhook }) =>
  user === SYSTEM ? t('server.name') : (webhook?.name ?? names.get(user) ?? user);

/**
 * The names, pictures and bots of a state with those in `profiles`. They change together, so whoever draws again when
 * `names` is another map also shows the others. `restoredNames` keeps the users whose profile is still an old one.
 * In a `partial` response, an id in place of a name means that the profile could not be read.
 */
export function withProfiles(state, profiles, { partial = false } = {}) {
  const [names, pictures, bots, restoredNames] = [
    new Map(state.names),
    new Map(state.pictures),
    new Set(state.bots),
    new Set(state.restoredNames),
  ];
  for (const profile of profiles) {
    if (partial && profile.display_name === profile.user) continue;
    names.set(profile.user, nameOf(profile));
    restoredNames.delete(profile.user);
    if (profile.bot) bots.add(profile.user);
    if (profile.picture) pictures.set(profile.user, profile.picture);
    else pictures.delete(profile.user);
  }
  return { names, pictures, bots, restoredNames };
}
