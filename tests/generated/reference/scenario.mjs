// The story from which the API reference takes its examples. `show` calls an operation and records it as that
// operation's example; `call` only prepares something. A new operation needs one `show`. A response must be the same in
// each run, so where the node works in the background, a last argument says which response to wait for.

import { execFileSync } from 'node:child_process';
import * as mls from './fake-mls.mjs';

const PASSWORD = 'correct horse';
const HOUR_MS = 3_600_000;

/** Runs all parts in order. Each part adds to `story` the users and rooms that later parts need. */
export async function runScenario(recorder, node, site) {
  const story = { ...recorder, node, site };
  const parts = [
    accounts,
    resetLinks,
    rooms,
    messages,
    reading,
    people,
    notifications,
    moderation,
    crowds,
    bots,
    products,
    staff,
    secondFactor,
    secretRooms,
    endings,
  ];
  for (const part of parts) await part(story);
}

async function accounts(story) {
  const { call, show } = story;
  await show(null, 'sign_up_policy');
  story.minji = await show(null, 'sign_up', {
    user: 'minji',
    password: PASSWORD,
    display_name: 'Minji',
    device: 'Laptop',
  });
  story.jun = await call(null, 'sign_up', { user: 'jun', password: PASSWORD, display_name: 'Jun' });
  story.ara = await call(null, 'sign_up', { user: 'ara', password: PASSWORD, display_name: 'Ara' });
  const { minji } = story;
  await show(minji, 'sessions');
  const phone = await show(null, 'login', { user: 'minji', password: PASSWORD, device: 'Phone' });
  await show(minji, 'revoke', { session: phone.session });
  await show(minji, 'limit_session', { for_ms: 1_800_000 });
  await show(minji, 'nodes');
  await show(minji, 'stream_ticket');
  await show(minji, 'me');
  await show(minji, 'set_profile', { display_name: 'Minji Kim' });
  await show(minji, 'remove_picture');
  await show(minji, 'profile', { user: 'jun' });
  await show(minji, 'reauthenticate', { password: PASSWORD });
  await show(null, 'check_password', { password: '12345678', user: 'minji' });
  await show(minji, 'change_password', { old_password: PASSWORD, new_password: 'battery staple' });
}

async function resetLinks({ call, show, mailbox }) {
  const address = 'sol@example.org';
  const sol = await call(null, 'sign_up', { user: 'sol', password: PASSWORD, display_name: 'Sol' });
  await show(sol, 'set_mail', { address, password: PASSWORD, language: 'ko' });
  await show(null, 'confirm_mail', {
    link: (await mailbox.next(address, /#confirm-mail/)).match(/#confirm-mail\/([\w-]+)/)[1],
  });
  await show(sol, 'mail');
  await show(null, 'request_reset', { address });
  await mailbox.next(address, /#reset/);
  await show(sol, 'remove_mail');
  const { link } = await show(sol, 'create_reset_link');
  await show(null, 'check_reset_link', { link });
  const laptop = await show(null, 'reset_password', { link, password: 'battery staple', device: 'Laptop' });
  await call(laptop, 'delete_account', { password: 'battery staple' });
}

async function rooms(story) {
  const { call, show, minji, jun, ara } = story;
  const { room } = await show(minji, 'create_room', { kind: 'group', title: 'Lunch', members: ['jun'] });
  await show(jun, 'invitations');
  await call(jun, 'inbox', {}, ({ unread }) => unread === 1);
  await show(jun, 'join', { room });
  await show(minji, 'set_room', { room, topic: 'Where we eat today' });
  await show(minji, 'room', { room });
  await show(minji, 'rooms');
  await show(minji, 'members', { room });
  await show(minji, 'invite', { room, user: 'ara' });
  await show(ara, 'decline', { room });
  story.room = room;
  story.hiking = (await call(minji, 'create_room', { kind: 'open', title: 'Hiking' })).room;
  await show(jun, 'open_rooms', { search: 'hik' });
}

async function messages(story) {
  const { call, show, upload, minji, jun, room, hiking, site } = story;
  const mentions = { users: ['jun'] };
  const { seq } = await show(minji, 'send', { room, cid: 'm1', text: '@jun Noodles at noon?', mentions });
  story.seq = seq;
  await show(jun, 'history', { room, limit: 2 });
  await show(jun, 'mentions', {}, (list) => list.mentions.length > 0);
  await show(jun, 'search', { text: 'noodles' }, ({ found, partial }) => found.length > 0 && !partial);
  story.inbox = await show(jun, 'inbox', {}, ({ unread, entries }) => unread === 1 && entries[0].reason === 'mention');
  await show(minji, 'forward', { room: hiking, cid: 'm2', from_room: room, from_seq: seq });
  await show(minji, 'edit', { room, seq, text: '@jun Noodles at one?', mentions });
  await show(minji, 'edits', { room, seq });
  await show(minji, 'pin', { room, seq });
  await show(jun, 'pins', { room });
  await show(jun, 'save_message', { room, seq });
  await show(jun, 'saved_messages');
  await show(jun, 'unsave_message', { room, seq });
  await show(jun, 'react', { room, seq, emoji: '👍' });
  await show(minji, 'reactions', { room, seq });

  const content = { type: 'poll', answers: ['Noodles', 'Rice'] };
  const poll = await call(minji, 'send', { room, cid: 'm3', text: 'Lunch?', content });
  await show(jun, 'vote', { room, seq: poll.seq, answers: [1] });
  await show(minji, 'poll_votes', { room, seq: poll.seq });
  await show(minji, 'end_poll', { room, seq: poll.seq });

  const link = `${site}/menu`;
  const menu = await call(minji, 'send', { room, cid: 'm4', text: link });
  await show(jun, 'web_preview', { room, seq: menu.seq, link }, ({ preview }) => preview);
  await show(minji, 'delete', { room, seq: menu.seq });
  const { file } = await upload(minji, room, 'menu.txt', 'Noodles, rice');
  await show(minji, 'file_addresses', { room, files: [file] });
}

async function reading({ call, show, minji, jun, room, seq }) {
  const reply = await call(jun, 'send', { room, cid: 'j1', text: 'Yes, please', thread: seq });
  await show(minji, 'thread', { room, seq });
  await show(minji, 'threads');
  await show(minji, 'unread');
  await show(minji, 'mark_received', { room, seq: reply.seq });
  await show(minji, 'mark_read', { room, seq: reply.seq });
  await show(minji, 'receipts', { room });
  await show(minji, 'unfollow_thread', { room, seq });
  await show(minji, 'follow_thread', { room, seq });
  await show(minji, 'mark_unread', { room, seq: reply.seq });
}

async function people({ call, show, minji, jun, ara, room }) {
  await show(minji, 'find_users', { prefix: 'ju' });
  await show(minji, 'people');
  await show(minji, 'request_contact', { user: 'jun' });
  await show(jun, 'accept_contact', { user: 'minji' });
  await show(jun, 'contacts');
  await show(jun, 'remove_contact', { user: 'minji' });
  await call(ara, 'request_contact', { user: 'jun' });
  await show(jun, 'decline_contact', { user: 'ara' });
  await show(jun, 'block', { user: 'ara' });
  await show(jun, 'blocks');
  await show(jun, 'unblock', { user: 'ara' });
  await show(jun, 'privacy');
  await show(jun, 'set_privacy', { private_reading: true });
  await show(jun, 'set_presence', { status: { text: 'At lunch', emoji: '🍜', for_ms: HOUR_MS } });
  await show(minji, 'presence', { users: ['jun'] }, ({ users }) => users[0].status);
  await show(jun, 'typing', { room, on: true });
}

async function notifications({ show, jun, room, inbox }) {
  await show(jun, 'subscribe', { type: 'page', language: 'en' });
  const quiet_hours = { from: '22:00', to: '07:00', time_zone: 'Asia/Seoul' };
  await show(jun, 'set_notification_settings', { show: 'sender', quiet_hours });
  await show(jun, 'notification_settings');
  const [{ tag, seq, at_ms }] = inbox.entries;
  await show(jun, 'notification_shown', { id: `${tag}-${seq}-${at_ms}` });
  await show(jun, 'unsubscribe');
  await show(jun, 'read_inbox', {}, ({ unread }) => unread === 0);
  await show(jun, 'focus', { room });
}

async function moderation(story) {
  const { call, show, minji, jun, ara } = story;
  const { room } = await call(minji, 'create_room', { kind: 'group', title: 'Book club' });
  const { link, code } = await show(minji, 'create_link', { room, for_ms: 24 * HOUR_MS, uses_max: 10 });
  await show(null, 'link_card', { code });
  await show(jun, 'preview_link', { code });
  await show(jun, 'join_link', { code });
  await call(ara, 'join_link', { code });
  await show(minji, 'links', { room });
  await show(minji, 'revoke_link', { room, link });
  await show(jun, 'set_my_room', { room, notify: 'mentions', pinned: true });
  const work = { id: 'work', name: 'Work', rooms: [room], folded: false };
  await show(jun, 'set_sections', { version: 0, sections: [work] });
  await show(jun, 'sections');
  await show(minji, 'set_role', { room, user: 'jun', role: 'moderator' });
  await show(jun, 'mute', { room, user: 'ara', for_ms: HOUR_MS });
  await show(jun, 'unmute', { room, user: 'ara' });
  await show(jun, 'kick', { room, user: 'ara' });
  await show(jun, 'ban', { room, user: 'ara', for_ms: 24 * HOUR_MS, reason: 'Spoilers' });
  await show(jun, 'bans', { room });
  await show(jun, 'unban', { room, user: 'ara' });
  await show(jun, 'leave', { room });
  await show(minji, 'archive', { room });
  await show(minji, 'unarchive', { room });
  await show(minji, 'delete_room', { room });
}

async function crowds({ call, show, minji, jun }) {
  const { room } = await call(minji, 'create_room', { kind: 'open', title: 'Evening show' });
  await call(minji, 'set_room', { room, features: { preview: true }, signals: ['heart'] });
  await show(minji, 'create_watch_link', { room, for_ms: 3 * HOUR_MS, signals: true });
  await show(jun, 'signal', { room, kind: 'heart', count: 3 });
  await call(jun, 'join', { room });
  await show(jun, 'set_nickname', { room, nickname: 'Night owl' });
  await show(minji, 'reset_nickname', { room, user: 'jun' });
  await call(minji, 'delete_room', { room });
}

async function bots({ call, show, minji, jun, room, site }) {
  await show(minji, 'create_bot', { bot: 'chef', display_name: 'Chef' });
  await show(minji, 'bots');
  const scopes = ['read', 'send'];
  const { session, token } = await show(minji, 'create_bot_token', { bot: 'chef', scopes, name: 'Production' });
  const chef = { user: 'chef', token };
  await show(minji, 'bot_tokens', { bot: 'chef' });
  await call(minji, 'invite', { room, user: 'chef' });
  await call(chef, 'room', { room }, ({ my }) => my.state === 'joined');

  await show(chef, 'set_commands', { commands: [{ name: 'menu', description: 'Shows the menu', usage: '<day>' }] });
  await show(jun, 'commands', { room });
  const buttons = [{ id: 'order', label: 'Order' }];
  const offer = await call(chef, 'send', { room, cid: 'c1', text: 'Noodles today', buttons });
  await show(jun, 'press', { room, seq: offer.seq, cid: 'j2', button: 'order' });

  const { seq } = await call(chef, 'send', { room, cid: 'c2', text: '', live: true, stop_by: ['jun'] });
  await show(chef, 'append', { room, seq, offset: 0, text: 'Boil the ' });
  await show(jun, 'live_text', { room, seq });
  await show(jun, 'ask_to_stop', { room, seq });
  await show(chef, 'finish', { room, seq, offset: 9, text: 'noodles.' });

  await show(chef, 'set_my_webhook', { url: `${site}/events` });
  await show(chef, 'my_webhook');
  await show(chef, 'delete_my_webhook');
  const { webhook } = await show(minji, 'create_webhook', { room, name: 'CI', address: `${site}/events` });
  await show(minji, 'webhooks', { room });
  await show(jun, 'listeners', { room });
  await show(minji, 'resume_webhook', { room, webhook });
  await show(minji, 'delete_webhook', { room, webhook });
  await show(minji, 'revoke_bot_token', { bot: 'chef', session });
  await show(minji, 'delete_bot', { bot: 'chef' });
}

async function products(story) {
  const { call, show, node } = story;
  const key = await node.operate('key', 'create', 'shop', '--scopes', 'users,rooms,send,read,accounts');
  const shop = { token: key.trim() };
  await show(shop, 'server_user', { subject: '4711', user: 'hana', name: 'Hana' });
  const order = { key: 'order-7', title: 'Order 7', members: ['hana'], custom: { order: 7 } };
  const { room } = await show(shop, 'server_room', order);
  await show(shop, 'server_set_room', { room, custom: { order: 7, paid: true } });
  await show(shop, 'server_rooms', { field: 'order', value: '7' });
  await show(shop, 'server_add_member', { room, user: 'jun', role: 'moderator' });
  await show(shop, 'server_send', { room, cid: 'paid', text: 'Order 7 is paid.' });
  const isPaid = ({ notifications }) => notifications[0]?.reason === 'message';
  await show(shop, 'server_notifications', { user: 'hana' }, isPaid);
  await show(shop, 'server_test_push', { user: 'hana' });
  await show(shop, 'server_remove_member', { room, user: 'jun' });
  await call(shop, 'server_user', { subject: '4712', user: 'duri', name: 'Duri' });
  await show(shop, 'server_delete_user', { user: 'duri' });
}

async function staff({ call, show, node, minji, jun, ara, hiking: room }) {
  await show(minji, 'first_admin');
  await node.operate('user', 'admin', 'minji');
  await show(minji, 'appoint', { user: 'jun', role: 'moderator' });
  const { keys } = await show(minji, 'server_keys');
  await show(minji, 'revoke_server_key', { id: keys[0].id });
  await show(minji, 'tune', { name: 'joins.per_s', value: 100 });
  await show(minji, 'tunables');
  await show(minji, 'set_community', { team_name: 'Plum Garden' });
  await show(minji, 'remove_logo');
  await show(minji, 'test_mail', { address: 'minji@example.org' });
  const { link } = await show(minji, 'invite_to_sign_up', { for_ms: 24 * HOUR_MS, uses_max: 5 });
  await show(minji, 'sign_up_invitations');
  await show(minji, 'revoke_sign_up_invitation', { link });

  await call(ara, 'join', { room });
  const { seq } = await call(ara, 'send', { room, cid: 'a1', text: 'Cheap watches!' });
  const { report } = await show(minji, 'report', { room, seq, reason: 'spam' });
  await show(jun, 'reports');
  await show(jun, 'move_report', { report, state: 'taken' });
  await show(jun, 'delete_reported', { report });
  await show(jun, 'accounts', { search: 'ar' });
  await show(jun, 'account', { user: 'ara' });
  await show(jun, 'end_session', { user: 'ara', session: ara.session });
  await show(jun, 'staff');
  await show(jun, 'suspend', { user: 'ara', for_ms: 24 * HOUR_MS, reason: 'Spam' });
  await show(jun, 'suspensions');
  await show(jun, 'audit', { limit: 1 });
  await show(jun, 'restore', { user: 'ara' });
  await show(minji, 'renew_password', { user: 'ara' });
  await node.operate('user', 'delete', 'hana', '--yes');
  await show(minji, 'readmit', { user: 'hana' });

  await show(jun, 'all_rooms', { search: 'hik' });
  await show(jun, 'inspect_room', { room });
  await show(jun, 'archive_any_room', { room });
  await show(jun, 'unarchive_any_room', { room });
  await show(minji, 'set_default_room', { room, on: true });
  await show(jun, 'default_rooms');
  await show(minji, 'delete_any_room', { room });
}

async function secondFactor({ call, show, minji }) {
  const password = PASSWORD;
  const sora = await call(null, 'sign_up', { user: 'sora', password });
  const { secret } = await show(sora, 'begin_second_factor', { password });
  const code = execFileSync('oathtool', ['--totp', '--base32', secret], { encoding: 'utf8' }).trim();
  const first = await show(sora, 'confirm_second_factor', { code });
  await show(sora, 'second_factor');
  const renewed = await show(sora, 'renew_recovery_codes', { password, code: first.recovery_codes[0] });
  await show(sora, 'end_second_factor', { password, code: renewed.recovery_codes[0] });
  await show(minji, 'remove_second_factor', { user: 'sora' });
}

async function secretRooms({ call, show }) {
  const yuna = await call(null, 'sign_up', { user: 'yuna', password: PASSWORD });
  const taeho = await call(null, 'sign_up', { user: 'taeho', password: PASSWORD });
  const batchOf = (user) => ({ batch: 1, packages: [mls.keyPackage(user, 1)], last_resort: mls.keyPackage(user, 2) });
  await show(yuna, 'publish_key_packages', batchOf('yuna'));
  await call(taeho, 'publish_key_packages', batchOf('taeho'));
  await show(yuna, 'secret_device');
  const { room } = await call(yuna, 'create_room', { kind: 'direct', with: 'taeho', secret: true });
  const { devices } = await show(yuna, 'secret_room', { room }, ({ pending }) => pending.length === 0);
  await show(yuna, 'claim_key_packages', { room, previous: 0, devices: { taeho: devices.taeho } });
  const restart = { roster: devices, group: mls.groupId(room), welcome: mls.WELCOME };
  const { seq } = await show(yuna, 'commit', { room, cid: 'k1', previous: 0, ...restart });
  await show(taeho, 'secret_commit', { room, seq });
  await show(taeho, 'secret_send', { room, cid: 'c1', data: mls.message(room) });
  await show(taeho, 'reset_person_key');
}

async function endings({ show, minji, jun }) {
  await show(jun, 'delete_account', { password: PASSWORD, messages: true });
  await show(minji, 'logout');
}
