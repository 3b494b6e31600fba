// The layout of the staff page on the other screens and in the other language.

import { after, before, test } from '../harness.mjs';
import { RELEASE_LOOKS } from '../layouts/looks.mjs';
import { start, stop, walk } from '../layouts/staff.mjs';

before(start);
after(stop);

for (const [name, look] of RELEASE_LOOKS) test(`the staff page fits and can be used: ${name}`, () => walk(name, look));
