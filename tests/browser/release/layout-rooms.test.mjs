// The layout of login, room list and room on the other screens and in the other language.

import { after, before, test } from '../harness.mjs';
import { RELEASE_LOOKS } from '../layouts/looks.mjs';
import { start, stop, walk } from '../layouts/rooms.mjs';

before(start);
after(stop);

for (const [name, look] of RELEASE_LOOKS) test(`the page fits: ${name}`, () => walk(name, look));
