// What polls need beside their events: the user's votes from other devices.

/** The page asks for the user's vote in so many of the newest secret polls of a room. */
const SECRET_POLLS_MAX = 5;
/** Each voter asks after each vote, so only in rooms up to this size, and at most this often. */
const MEMBERS_MAX = 100;
const ASK_EVERY_MS = 1_000;

/**
 * Returns `call`, whose `vote` also takes the `answer` that was pressed in a poll with several. Only that one changes:
 * the server replaces the whole choice, and the page may not know what another device has chosen.
 */
export function withMergedVotes(store, call) {
  let last = Promise.resolve();

  async function vote({ room, seq, answers: shown, answer }) {
    const answers = answer === undefined ? shown : await merged(room, seq, answer, shown.includes(answer));
    const response = await call('vote', { room, seq, answers });
    store.dispatch({ type: 'own_vote_known', room, seq, answers });
    return response;
  }

  async function merged(room, seq, answer, isChosen) {
    const { events } = await call('history', { room, after: seq - 1, limit: 1 });
    const others = (events[0]?.poll?.mine ?? []).filter((each) => each !== answer);
    return isChosen ? [...others, answer] : others;
  }

  return (operation, request) => {
    if (operation !== 'vote') return call(operation, request);
    last = last.catch(() => {}).then(() => vote(request));
    return last;
  };
}

/**
 * No event tells whose a secret vote is. So the page asks after one, when the user comes back to a room, or calls the
 * returned function because the user has come back to the page.
 */
export function keepSecretVotes(store, call) {
  /** Counts the user's votes here. An answer that was asked for before one of them is outdated. */
  let cast = 0;
  let isDue = false;

  async function load({ room, seq }) {
    const before = cast;
    const { votes } = await call('poll_votes', { room, seq });
    if (cast === before)
      store.dispatch({ type: 'own_vote_known', room, seq, answers: votes[0]?.answers ?? [], told: true });
  }

  function ask() {
    const { open, timelines, thread } = store.state;
    const shown = [...(timelines.get(open)?.events ?? []), ...(thread?.events ?? [])];
    const secret = shown.filter(({ content, poll }) => content?.secret && (poll?.voters > 0 || poll?.mine));
    for (const message of secret.slice(-SECRET_POLLS_MAX)) load(message).catch(() => {});
  }

  function askSoon() {
    if (isDue) return;
    isDue = true;
    setTimeout(() => {
      isDue = false;
      ask();
    }, ASK_EVERY_MS);
  }

  store.subscribe(({ open, rooms }, input) => {
    const { kind, room, answers } = input.type === 'event_heard' ? input.event : {};
    if (kind === 'voted' && !answers && room === open && rooms.get(room)?.members <= MEMBERS_MAX) askSoon();
    if (input.type === 'own_vote_known' && !input.told) cast++;
    if (input.type === 'room_opened' || (input.type === 'connection_changed' && input.connection.state === 'online'))
      ask();
  });
  return ask;
}
