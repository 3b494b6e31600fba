// @ts-check
// The views of a logged-in user, which load while the login form is shown. Whatever main.js imports in another way delays
// that form.

export { accountDialog } from './views/accounts/account.js';
export { shellView } from './views/shell.js';
