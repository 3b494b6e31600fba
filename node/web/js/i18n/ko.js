// 한국어.

import accounts from './ko/accounts.js';
import cluster from './ko/cluster.js';
import crowds from './ko/crowds.js';
import files from './ko/files.js';
import history from './ko/history.js';
import list from './ko/list.js';
import messages from './ko/messages.js';
import notifications from './ko/notifications.js';
import people from './ko/people.js';
import polls from './ko/polls.js';
import programs from './ko/programs.js';
import rooms from './ko/rooms.js';
import saved from './ko/saved.js';
import search from './ko/search.js';
import secret from './ko/secret.js';
import security from './ko/security.js';
import shared from './ko/shared.js';
import staff from './ko/staff.js';
import staffPage from './ko/staff-page.js';
import start from './ko/start.js';
import trust from './ko/trust.js';
import writing from './ko/writing.js';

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
