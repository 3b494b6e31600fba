// The layout of the dialogs and panels.

import { after, before, test } from './harness.mjs';
import { start, stop, walk, walkOnSlowLine } from './layouts/dialogs.mjs';
import { EVERYDAY_LOOKS } from './layouts/looks.mjs';

before(start);
after(stop);

for (const [name, look] of EVERYDAY_LOOKS) test(`the views fit and can be used: ${name}`, () => walk(name, look));

test('what loads late moves nothing and loses no click', () => walkOnSlowLine({}));
