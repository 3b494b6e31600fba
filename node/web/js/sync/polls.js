// What polls need beside their events: the user's secret votes from other devices.

/** The page asks for the user's vote in so many of the newest secret polls of a room. */
const SECRET_POLLS_MAX = 5;

/**
 * No event tells of a secret vote. So the page asks when the user comes back to a room, or calls the returned function
 * because the user has come back to the page.
 */
export function keepSecretVotes(store, call) {
  /** Counts the user's votes here. An answer that was asked for before one of them is outdated. */
  let cast = 0;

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

  store.subscribe((_, input) => {
    if (input.type === 'own_vote_known' && !input.told) cast++;
    if (input.type === 'room_opened' || (input.type === 'connection_changed' && input.connection.state === 'online'))
      ask();
  });
  return ask;
}
