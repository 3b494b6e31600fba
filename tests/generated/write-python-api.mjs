// Writes the Python package's api.py from the program in MADANG_BIN, or the node at MADANG_URL: `make docs`.

import { writeFile } from 'node:fs/promises';
import { startNode } from '../browser/node.mjs';
import { PYTHON_API, pythonApi } from './python-api.mjs';

const node = await startNode();
try {
  await writeFile(PYTHON_API, pythonApi(await (await fetch(`${node.url}/v1/openapi.json`)).json()));
} finally {
  await node.stop();
}
