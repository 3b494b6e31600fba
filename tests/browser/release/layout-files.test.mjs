// The layout of pictures, files and voice on the other screens and in the other language.

import { after, before, test } from '../harness.mjs';
import { start, stop, walk } from '../layouts/files.mjs';
import { RELEASE_LOOKS } from '../layouts/looks.mjs';

before(start);
after(stop);

for (const [name, look] of RELEASE_LOOKS) test(`pictures, files and voice fit: ${name}`, () => walk(name, look));
