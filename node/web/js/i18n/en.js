// English. A text with a number may have the forms `one` and `other`.

import accounts from './en/accounts.js';
import cluster from './en/cluster.js';
import crowds from './en/crowds.js';
import files from './en/files.js';
import history from './en/history.js';
import list from './en/list.js';
import messages from './en/messages.js';
import notifications from './en/notifications.js';
import people from './en/people.js';
import polls from './en/polls.js';
import programs from './en/programs.js';
import rooms from './en/rooms.js';
import saved from './en/saved.js';
import search from './en/search.js';
import secret from './en/secret.js';
import security from './en/security.js';
import shared from './en/shared.js';
import staff from './en/staff.js';
import staffPage from './en/staff-page.js';
import start from './en/start.js';
import trust from './en/trust.js';
import writing from './en/writing.js';

export default {
  ...accounts,
  ...cluster,
  ...crowds,
  ...files,
  ...history,
  ...list,
  ...messages,
  ...notifications,
  ...people,
  ...polls,
  ...programs,
  ...rooms,
  ...saved,
  ...search,
  ...secret,
  ...security,
  ...shared,
  ...staff,
  ...staffPage,
  ...start,
  ...trust,
  ...writing,
};
