// The avatar of a person.

import { toElement, vAvatar } from '../../vdom.js';

/** The picture of a person. Until it is loaded, or if there is none, the first letter of the name. */
export const vPersonAvatar = (app, user, name, presence) => vAvatar(user, name, presence, app.pictureOf(user));
export const personAvatar = (...args) => toElement(vPersonAvatar(...args));
