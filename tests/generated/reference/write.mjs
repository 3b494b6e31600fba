// Writes the API reference and its examples from the program in MADANG_BIN: `make docs`.

import { writeFile } from 'node:fs/promises';
import { ROOT, referenceFiles } from './pages.mjs';
import { record } from './record.mjs';

for (const [path, text] of await referenceFiles(await record())) await writeFile(new URL(path, ROOT), text);
