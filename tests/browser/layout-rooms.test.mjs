// The layout of login, room list and room.

import { after, before, test } from './harness.mjs';
import { EVERYDAY_LOOKS } from './layouts/looks.mjs';
import { start, stop, walk } from './layouts/rooms.mjs';

before(start);
after(stop);

for (const [name, look] of EVERYDAY_LOOKS) test(`the page fits: ${name}`, () => walk(name, look));
