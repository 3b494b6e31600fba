// @ts-check
// The views and services of a logged-in user, which load while the login form is shown. Whatever main.js imports in another
// way delays that form.

export { showMessage } from './routing/show-message.js';
export { createFileAddresses } from './sync/file-addresses.js';
export { keepRoomsCurrent } from './sync/room-services.js';
export { createSearcher } from './sync/searcher.js';
export { withSecretFiles } from './sync/secret-files.js';
export { createSender } from './sync/sender.js';
export { createUploader } from './sync/uploader.js';
export { createWebPreviews } from './sync/web-previews.js';
export { plainText } from './text/plain-text.js';
export { accountDialog } from './views/accounts/account.js';
export { welcomeAdmin } from './views/accounts/invitations.js';
export { createVoicePlayer } from './views/files/voice-player.js';
export { createNotes } from './views/notifications/note.js';
export { enterByLink, joinLinkDialog } from './views/rooms/join-link.js';
export { shellView } from './views/shell.js';
