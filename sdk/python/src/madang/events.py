"""A bot's events over a WebSocket that resumes: each once, and those of a room in order and without gaps."""

import asyncio
import json
import logging
import time
from collections.abc import AsyncGenerator, AsyncIterator, Callable
from contextlib import aclosing, asynccontextmanager
from dataclasses import dataclass, field
from typing import Any

import aiohttp

from .api import Calls, Connected, Event, Room
from .errors import MadangError
from .transport import SILENCE_S, Transport, pause_after, status_error, unreachable

log = logging.getLogger("madang")

CLOSE_NAMES = {3500: "unauthenticated", 3502: "revoked", 3503: "device_limit", 3505: "suspended"}
PAGE = 200
CATCH_UP_AGAIN_S = 10
CLOCK_SLACK_MS = 5000
"""How far this machine's clock may be ahead of the cluster's."""


@dataclass
class Position:
    """How far events were handled. Store `dataclasses.asdict(position)` to go on from there after a restart."""

    cursor: str | None = None
    seqs: dict[str, int] = field(default_factory=dict)
    """The last event of each room that has had one. Quiet rooms cost nothing."""
    since_ms: int = 0
    """When listening began. It says what was missed in a room that is not in `seqs`."""
    times_ms: dict[str, int] = field(default_factory=dict)
    """The time of each event in `seqs`. It says what is new after a restore, which makes the server use seqs again."""


@asynccontextmanager
async def frames(
    transport: Transport, url: str, connect: dict[str, Any], then: dict[str, Any] | None = None
) -> AsyncIterator[AsyncIterator[dict[str, Any]]]:
    """The pushes, pings and responses of one connection. They end with a `MadangError`.

    `connect` has the fields of that command besides the token, and the command `then` follows its response.
    """
    session, proxy = await transport.session(), transport.proxy_for(url)
    try:
        async with asyncio.timeout(SILENCE_S):
            socket = await session.ws_connect(
                f"{url}/v1/ws", max_msg_size=0, proxy=proxy, timeout=aiohttp.ClientWSTimeout(ws_close=1)
            )
    except aiohttp.WSServerHandshakeError as error:
        refusal = status_error(url, error.status)
        if (seconds := error.headers.get("retry-after", "") if error.headers else "").isdigit():
            refusal.retry_after_ms = int(seconds) * 1000
        raise refusal from error
    except (aiohttp.ClientError, TimeoutError) as error:
        raise unreachable(url, error) from error
    async with socket, aclosing(_read(transport, socket, connect, then)) as received:
        yield received


async def _read(
    transport: Transport,
    socket: aiohttp.ClientWebSocketResponse[bool],
    connect: dict[str, Any],
    then: dict[str, Any] | None,
) -> AsyncGenerator[dict[str, Any]]:
    silence_s: float = SILENCE_S
    try:
        await socket.send_json({"id": 1, "connect": {"token": transport.credential} | connect})
        while (message := await socket.receive(silence_s)).type is aiohttp.WSMsgType.TEXT:
            # `splitlines` would also split at U+2028 inside a text.
            for frame in map(json.loads, filter(None, message.data.split("\n"))):
                if not frame:
                    await socket.send_str("{}")
                elif "error" in frame:
                    raise MadangError.of(frame["error"])
                elif connected := frame.get("connect"):
                    silence_s = connected["ping_ms"] / 1000 + SILENCE_S
                    transport.text_bytes_max = connected["limits"]["text_bytes_max"]
                    transport.addresses.recommend(connected["nodes"])
                    if then:
                        await socket.send_json({"id": 2} | then)
                elif drain := frame.get("drain"):
                    transport.addresses.redirect(drain["nodes"])
                    raise MadangError("draining", "the node is stopping", True, drain["reconnect_after_ms"])
                transport.plain_words.learn(frame)
                yield frame
    except (aiohttp.ClientError, OSError) as error:
        raise MadangError("no_response", f"the connection broke: {error!r}", temporary=True) from error
    code = message.data if message.type is aiohttp.WSMsgType.CLOSE else 1006
    is_final = 3500 <= code < 4000 or 4500 <= code < 5000
    raise MadangError(CLOSE_NAMES.get(code, "closed"), f"the connection was closed with code {code}", not is_final)


def pause_before_reconnect(transport: Transport, url: str, error: MadangError, failures: int) -> float:
    """Chooses the next node after a connection has ended, and returns the seconds to wait. Raises a lasting error."""
    if not error.temporary:
        raise error
    log.log(logging.WARNING if failures else logging.INFO, "connecting again after %s", error)
    if error.name != "draining":
        transport.addresses.give_up(url)
    return pause_after(error, failures)


class Listener:
    """Turns pushes into events, and fetches those that were not pushed."""

    def __init__(
        self,
        calls: Calls,
        transport: Transport,
        position: Position,
        online: asyncio.Event,
        save: Callable[[Position], None] | None = None,
    ) -> None:
        self._calls = calls
        self._transport = transport
        self._position = position
        self._online = online
        self._save = save or (lambda _: None)
        self._user = ""
        self._failures = 0
        self._behind = False
        self._doubted: set[str] = set()
        """Rooms whose position is of the cluster before a restore."""

    async def events(self) -> AsyncGenerator[Event]:
        while True:
            url = self._transport.addresses.current
            cursor = self._position.cursor
            try:
                async with frames(self._transport, url, {"cursor": cursor} if cursor else {}) as received:
                    async for event in self._events_of(received):
                        yield event
                        self._position.seqs[event["room"]] = event["seq"]
                        self._position.times_ms[event["room"]] = event["at_ms"]
                        self._save(self._position)
            except MadangError as error:
                pause_s = pause_before_reconnect(self._transport, url, error, self._failures)
            finally:
                self._online.clear()
            self._failures += 1
            await asyncio.sleep(pause_s)

    async def _events_of(self, received: AsyncIterator[dict[str, Any]]) -> AsyncIterator[Event]:
        position, cursor, catch_up_at = self._position, self._position.cursor, 0.0
        heads: dict[str, int] = {}
        async for frame in received:
            if event := frame.get("event"):
                known = position.seqs.get(event["room"], event["seq"] - 1)
                if event["seq"] > known + 1 or self._behind:
                    async for missed in self._missed(event["room"], event["seq"] - 1):
                        yield missed
                if event["seq"] > position.seqs.get(event["room"], 0):
                    yield event
            elif head := frame.get("head"):
                heads[head["room"]] = head["last_seq"]
            elif removed := frame.get("room_removed"):
                self._forget(removed["room"])
            elif connected := frame.get("connect"):
                self._begin(connected)
                cursor = connected["cursor"]
            cursor = frame.get("cursor", cursor)
            # The heads of a resume wait for the response to `connect`, which says who the bot is.
            while heads and self._online.is_set():
                async for missed in self._missed(*heads.popitem()):
                    yield missed
            if self._behind and self._online.is_set() and time.monotonic() >= catch_up_at:
                async for missed in self._catch_up():
                    yield missed
                catch_up_at = time.monotonic() + CATCH_UP_AGAIN_S
            # After `limited` or `reset`, a new cursor also covers what has not been fetched yet.
            if not self._behind and not heads and position.cursor != cursor:
                position.cursor = cursor
                self._save(position)

    def _begin(self, connected: Connected) -> None:
        if connected["user"] == "_server":
            raise MadangError("forbidden", "a server key receives no events: use a bot's token, or a webhook")
        self._user, self._failures = connected["user"], 0
        self._behind = connected.get("resume") in ("limited", "reset")
        position, now_ms = self._position, time.time_ns() // 1_000_000 - CLOCK_SLACK_MS
        if position.cursor is None:
            position.seqs.clear()
            position.times_ms.clear()
            position.since_ms = now_ms
        if connected.get("resume") == "reset":
            self._doubted = set(position.seqs)
            # A position of 0.6.0 has no times.
            position.times_ms = dict.fromkeys(position.seqs, now_ms) | position.times_ms
        self._online.set()

    def _forget(self, room: str) -> None:
        self._position.seqs.pop(room, None)
        self._position.times_ms.pop(room, None)
        self._doubted.discard(room)

    async def _catch_up(self) -> AsyncIterator[Event]:
        """Fetches what was missed in all rooms. While a shard is away the others go on, and this is repeated."""
        is_whole, after = True, None
        while True:
            page = await self._calls.rooms(next=after)
            is_whole &= not page.get("stale") and not page.get("partial")
            for room in filter(self._may_have_news, page["rooms"]):
                async for event in self._missed(room["room"], room["last_seq"]):
                    yield event
            if not (after := page["next"]):
                break
        self._behind = not is_whole
        if is_whole:
            # The backup does not have the bot in these rooms.
            for room_id in list(self._doubted):
                self._forget(room_id)

    def _may_have_news(self, room: Room) -> bool:
        last, my = room["last"], room["my"]
        if my is None or my["state"] != "joined":
            return False
        is_quiet = last is not None and last["seq"] == room["last_seq"] and last["at_ms"] < self._position.since_ms
        return room["room"] in self._position.seqs or not is_quiet

    async def _missed(self, room: str, last_seq: int) -> AsyncIterator[Event]:
        try:
            if room in self._doubted:
                await self._rewind(room)
            after = self._position.seqs.get(room)
            if after is None:
                after = await self._newest(room, last_seq, self._is_before_listening)
            while after < last_seq:
                page = await self._calls.history(room, after=after, limit=PAGE)
                for event in page["events"]:
                    if event["seq"] <= last_seq:
                        yield event
                after = page["events"][-1]["seq"] if page["more"] and page["events"] else last_seq
        except MadangError as error:
            # The bot has lost the room meanwhile.
            if error.name not in ("not_found", "forbidden"):
                raise

    async def _rewind(self, room: str) -> None:
        """Goes back to the newest handled event that the backup has."""
        seqs, handled_ms = self._position.seqs, self._position.times_ms[room]
        seqs[room] = await self._newest(room, seqs[room], lambda event: event["at_ms"] <= handled_ms)
        self._doubted.remove(room)

    def _is_before_listening(self, event: Event) -> bool:
        return event["at_ms"] < self._position.since_ms or (event["kind"] == "joined" and event["user"] == self._user)

    async def _newest(self, room: str, last_seq: int, matches: Callable[[Event], bool]) -> int:
        """The seq of the newest event that matches, or 0."""
        before = last_seq + 1
        while True:
            page = await self._calls.history(room, before=before, limit=PAGE)
            if found := next(filter(matches, reversed(page["events"])), None):
                return found["seq"]
            if not page["more"] or not page["events"]:
                return 0
            before = page["events"][0]["seq"]
