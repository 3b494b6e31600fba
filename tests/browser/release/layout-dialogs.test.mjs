// The layout of the dialogs and panels on the other screens and in the other language.

import { after, before, test } from '../harness.mjs';
import { start, stop, walk, walkOnSlowLine } from '../layouts/dialogs.mjs';
import { RELEASE_LOOKS } from '../layouts/looks.mjs';

before(start);
after(stop);

for (const [name, look] of RELEASE_LOOKS) test(`the views fit and can be used: ${name}`, () => walk(name, look));

test('what loads late moves nothing on a phone', () => walkOnSlowLine({ phone: true }));
