// The user's own picture, and the buttons that change it.

import { avatar } from '../../vdom.js';
import { personAvatar } from '../people/person-avatar.js';
import { pictureChooser } from '../shared/picture-chooser.js';

export const ownPicture = (app) =>
  pictureChooser(app, {
    draw(shown) {
      const { me } = app.store.state;
      if (me === null) return '';
      return shown ? avatar(me.user, me.display_name, null, shown) : personAvatar(app, me.user, me.display_name);
    },
    permission: 'set_picture',
    has: () => Boolean(app.store.state.me?.picture),
    set: app.ownProfile.setPicture,
    unset: app.ownProfile.removePicture,
  });
