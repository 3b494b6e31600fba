// With long names nothing lies on a control and no text is squeezed, on both screens and in both languages.

import { after, before, test } from './harness.mjs';
import { start, stop, walk } from './layouts/long-names.mjs';
import { LOOKS } from './layouts/looks.mjs';

before(start);
after(stop);

for (const [name, look] of LOOKS) test(`long names crowd nothing: ${name}`, () => walk(name, look));
