// The file of a message: a picture, a video, a voice message, or anything else to download. While it is uploaded, its
// progress and a button to cancel.

import { avoidsDisk } from '../../database.js';
import { t } from '../../i18n/index.js';
import { isPicture, isVideo } from '../../state/files.js';
import { messageAt } from '../../state/thread.js';
import { isFolded } from '../../state/without-blocked.js';
import { Hosted, v, vIconButton } from '../../vdom.js';
import { returnWords } from '../messages/take-back.js';
import { fileCard } from './file-card.js';
import { fileKey, pictureView, videoView } from './picture.js';
import { openViewer } from './viewer.js';
import { voiceView } from './voice.js';

export function messageFile(app, message) {
  const { room, content } = message;
  if (isPicture(message)) return pictureView(app, message, { open: opener(app, message) });
  const build = () => {
    if (content.type === 'voice') return voiceView(app, message);
    // A video is too large for the memory.
    if (isVideo(content) && content.file !== undefined && !avoidsDisk()) return videoView(app, room, content);
    return fileCard(app, room, content);
  };
  return v(Hosted, { build, inputs: [fileKey(content)] });
}

/** Opens a logged picture among all pictures that are loaded around it. `act(seq)` offers the actions of a message. */
export function opener(app, { room, seq }, act = null) {
  if (seq === undefined) return null;
  return () => {
    const { timelines, thread } = app.store.state;
    const inRoom = timelines.get(room)?.events ?? [];
    const events = inRoom.some((event) => event.seq === seq) ? inRoom : [thread?.root, ...(thread?.events ?? [])];
    const pictures = events.filter((event) => event && isPicture(event) && !isFolded(app.store.state, event));
    openViewer(app, pictures.length > 0 ? pictures : [messageAt(app.store.state, room, seq)], seq, { act });
  };
}

/** Below a message whose file is on its way: how far it is, and a button to cancel. */
export function drawnUpload(app, room, { status, event }) {
  const { cid, content } = event;
  if (status !== 'waiting' || !content?.uploading) return null;
  const name = content.name ?? '';
  const cancel = () => {
    app.uploader.cancel(room, cid);
    if (event.text) returnWords(app, event);
  };
  return v(
    'span',
    { class: 'upload' },
    v('progress', {
      max: 1,
      value: app.store.state.uploads.get(cid) ?? 0,
      'aria-label': t('files.uploading', { name }),
    }),
    vIconButton('close', t('files.cancel', { name }), cancel, { 'data-do': 'cancel-upload' }),
  );
}
