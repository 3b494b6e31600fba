// A component that shows what every hook returns, for a server and a browser.

import { createElement } from 'react';
import * as hooks from '../dist/esm/react.js';

export function AllHooks({ client, room }) {
  const subjects = { useProfile: 'minji', useFile: null, useLiveMessage: null };
  const values = Object.entries(hooks)
    .filter(([name]) => name.startsWith('use'))
    .map(([name, use]) => [name, use(client, name in subjects ? subjects[name] : room)]);
  return createElement('output', null, JSON.stringify(Object.fromEntries(values)));
}
