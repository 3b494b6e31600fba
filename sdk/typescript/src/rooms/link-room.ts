// The short-lived secret room in which two devices of one user link (secret/link.ts).

import type { Room } from '../api.js';

export const LINK_TITLE = 'madang:link';

/**
 * Whether it only serves to link two devices. A list of rooms leaves it out. Its topic is the key of the new device.
 * The link deletes it afterwards.
 */
export const isLinkRoom = ({ secret, title, topic, members, my }: Room): boolean =>
  secret === true && title === LINK_TITLE && members <= 1 && my?.role === 'owner' && /^[\w+/]{43}=$/.test(topic);
