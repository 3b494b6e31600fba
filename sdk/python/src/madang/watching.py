"""The events and the crowd of an open room, without joining it. The rules are in docs/protocol.md, "Watching"."""

import asyncio
import random
from collections.abc import AsyncGenerator, AsyncIterator, Callable
from typing import Any, TypedDict

from .api import Calls, Event
from .errors import MadangError
from .events import PAGE, frames, pause_before_reconnect
from .transport import Transport


class Crowd(TypedDict):
    watchers: int
    """How many connections watch the room."""
    signals: dict[str, int]
    """The taps of each kind since the last time."""


class Watcher:
    """Keeps the seq up to which it has the room, and reads from the history what is not pushed."""

    def __init__(
        self, calls: Calls, transport: Transport, room: str, after: int | None, on_crowd: Callable[[Crowd], None] | None
    ) -> None:
        self._calls = calls
        self._transport = transport
        self._room = room
        self._seq = after
        self._on_crowd = on_crowd or (lambda _: None)
        self._failures = 0
        self._spread_s = 0.0
        """The time over which the watchers of a busy room spread their reads."""

    async def events(self) -> AsyncGenerator[Event]:
        while True:
            url = self._transport.addresses.current
            watch = {"room": self._room} | ({} if self._seq is None else {"after": self._seq})
            try:
                async with frames(self._transport, url, {"follow": []}, {"watch": watch}) as received:
                    async for event in self._events_of(received):
                        yield event
            except MadangError as error:
                await asyncio.sleep(pause_before_reconnect(self._transport, url, error, self._failures))
                self._failures += 1

    async def _events_of(self, received: AsyncIterator[dict[str, Any]]) -> AsyncIterator[Event]:
        self._spread_s = 0
        # What is pushed before the response is on its page too.
        while "watch" not in (frame := await anext(received)):
            pass
        page = frame["watch"]["page"]
        self._failures = 0
        self._on_crowd({"watchers": frame["watch"]["watchers"], "signals": {}})
        async for event in self._take(page["from_seq"] - 1, page["through_seq"], page["events"]):
            yield event
        async for frame in received:
            for name, body in frame.items():
                if isinstance(body, dict) and body.get("room") == self._room:
                    async for event in self._hear(name, body):
                        yield event

    async def _hear(self, name: str, body: Any) -> AsyncIterator[Event]:
        if name == "event":
            taken = self._take(body["seq"] - 1, body["seq"], [body])
        elif name == "skip":
            taken = self._take(body["after"], body["through"], [])
        elif name == "head":
            taken = self._take(body["last_seq"], body["last_seq"], [])
        else:
            self._note(name, body)
            return
        async for event in taken:
            yield event

    def _note(self, name: str, body: Any) -> None:
        if name == "crowd":
            self._on_crowd({"watchers": body["watchers"], "signals": body.get("signals", {})})
        elif name == "shed":
            self._spread_s = 0 if body["level"] == "none" else body["spread_ms"] / 1000
        elif name == "unwatched":
            reason = body["reason"]
            raise MadangError(reason, f"the server has ended the watch: {reason}", temporary=reason == "left")

    async def _take(self, after: int, through: int, events: list[Event]) -> AsyncIterator[Event]:
        """Yields what is new of the log between two seqs, after what is missing before it."""
        if self._seq is None:
            self._seq = after
        if self._seq < after:
            await asyncio.sleep(random.uniform(0, self._spread_s))
        while self._seq < after:
            page = await self._calls.history(self._room, after=self._seq, limit=PAGE, skip_members=True)
            read_through = page.get("through_seq", 0)
            if read_through <= self._seq:
                raise MadangError("unavailable", "the node lacks the missed events so far", temporary=True)
            for event in page["events"]:
                yield event
            self._seq = read_through
        for event in events:
            if event["seq"] > self._seq:
                yield event
        self._seq = max(self._seq, through)
