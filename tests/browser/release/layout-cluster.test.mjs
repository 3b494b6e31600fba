// The layout of the cluster page on the other screens and in the other language.

import { after, before, test } from '../harness.mjs';
import { start, stop, walk } from '../layouts/cluster.mjs';
import { RELEASE_LOOKS } from '../layouts/looks.mjs';

before(start);
after(stop);

for (const [name, look] of RELEASE_LOOKS) test(`the cluster page fits: ${name}`, () => walk(name, look));
