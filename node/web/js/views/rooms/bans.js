// The ban list of a room, and the dialog that bans or mutes a member.

import { h, plainButton } from '../../dom.js';
import { t } from '../../i18n/index.js';
import { may } from '../../state/permissions.js';
import { v } from '../../vdom.js';
import { peoplePicker } from '../people/people-picker.js';
import { openDialog } from '../shared/dialog.js';
import { SPANS, untilText } from '../shared/durations.js';
import { byKinds } from '../shared/follow.js';
import { choice, field, form, selectField } from '../shared/form.js';
import { vButton } from '../shared/live-list.js';
import { pagedList } from '../shared/paged-list.js';

export function bansSection(app, room) {
  const list = pagedList({
    app,
    isChangedBy: byKinds(room, 'banned', 'unbanned'),
    // A ban ends without an event.
    polls: true,
    load: (next) => app.call('bans', { room, ...(next && { next }) }).then((page) => ({ ...page, rows: page.bans })),
    row: ({ user, display_name, until_ms, reason }, reload) =>
      v(
        'li',
        { key: user, 'data-user': user },
        v(
          'div',
          { class: 'grow' },
          v('strong', {}, display_name || user),
          v('small', {}, [untilText(until_ms), reason].filter(Boolean).join(' · ')),
        ),
        vButton('unban', t('moderation.unban'), async () => {
          await app.call('unban', { room, user });
          await reload();
        }),
      ),
  });
  const more = plainButton('ban-other', t('moderation.banOther'), () =>
    sanctionDialog(app, room, null, null, 'ban', list.reload),
  );
  return h('section', {}, h('h3', {}, t('moderation.bans')), list.el, h('div', { class: 'actions' }, more));
}

/** Asks for a duration, then bans or mutes a user (`op`). If `user` is null, the dialog asks for the user too. */
export function sanctionDialog(app, room, user, name, op, then = () => {}) {
  openDialog(t(`moderation.${op}`), (close) => {
    let span = 'hour';
    const whom = user === null && peoplePicker(app, { name: 'user', label: t('people.who'), autofocus: true });
    const text = user === null ? t('moderation.banOtherText') : t(`moderation.${op}Text`, { name });
    const reason = field(t('moderation.reason'), { name: 'reason', maxlength: 200 });
    const purge = selectField(t('moderation.purge'), 'purge', [
      ['', t('purge.none')],
      ...['hour', 'day', 'week'].map((key) => [SPANS[key], t(`purge.${key}`)]),
    ]);
    return form({
      fields: [
        h('p', {}, text),
        whom?.el,
        choice(
          t('duration.howLong'),
          'span',
          Object.keys(SPANS).map((key) => [key, t(`duration.${key}`)]),
          (value) => {
            span = value;
          },
        ),
        op === 'ban' && may(app.store.state.rooms.get(room), 'delete_others') && purge.el,
        op === 'ban' && reason.el,
      ].filter(Boolean),
      submit: t(`moderation.${op}`),
      danger: true,
      action: async () => {
        const users = user === null ? await whom.users() : [user];
        if (users === null) return;
        const for_ms = SPANS[span];
        const words = reason.input.value.trim();
        const delete_messages_ms = Number(purge.input.value);
        const request = {
          room,
          user: users[0],
          ...(for_ms !== null && { for_ms }),
          ...(op === 'ban' && words && { reason: words }),
          ...(delete_messages_ms > 0 && { delete_messages_ms }),
        };
        // One request deletes only so many messages.
        let outcome = { more: true };
        while (outcome.more) outcome = await app.call(op, request);
        close();
        await Promise.all([app.sync.loadMembers(room), then()]);
      },
    });
  });
}
