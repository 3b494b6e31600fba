"""The order of one sender's messages to one room while a node refuses them. Otherwise they go side by side."""

import os
from collections.abc import Iterator
from concurrent.futures import Future
from contextlib import contextmanager

Lane = tuple[int, str | None, str]
"""A process, a user and a room. After a fork, the parent's messages would never end."""


class Turn:
    """One request under way."""

    def __init__(self, lane: Lane | None, turns: list["Turn"], held: set["Turn"]) -> None:
        self.lane, self._turns, self._held = lane, turns, held
        self.ended: Future[None] = Future()
        # One that runs cannot be cancelled by those who wait for it.
        self.ended.set_running_or_notify_cancel()

    def refuse(self) -> None:
        if self.lane:
            self._held.add(self)

    def earlier(self) -> Future[None] | None:
        """The end of a message that has to go before this one, if there is one."""
        if not any(turn.lane == self.lane for turn in self._held.copy()):
            return None
        self._held.add(self)
        turns = self._turns.copy()
        return next((turn.ended for turn in reversed(turns[: turns.index(self)]) if turn.lane == self.lane), None)


class SendOrder:
    """For any number of threads and loops. Each change is atomic, since a fork could copy a lock that is held."""

    def __init__(self) -> None:
        self._turns: list[Turn] = []
        self._held: set[Turn] = set()
        """The messages that were refused, and those that came behind one of these."""

    @contextmanager
    def turn(self, user: str | None, room: str | None) -> Iterator[Turn]:
        """A request without a `room` is no message, and waits for none."""
        turn = Turn((os.getpid(), user, room) if room else None, self._turns, self._held)
        self._turns.append(turn)
        try:
            yield turn
        finally:
            self._held.discard(turn)
            self._turns.remove(turn)
            turn.ended.set_result(None)
