"""Writes a text as live messages. It keeps the whole text, because a new leader of the room has none of the parts."""

import asyncio
import hashlib
from collections.abc import AsyncGenerator, AsyncIterable, Awaitable, Callable
from contextlib import suppress
from dataclasses import dataclass
from typing import Any, TypedDict

from .api import Button, Calls, Mentions, Sent
from .errors import MadangError

PART_GAP_S = 0.03
"""What comes faster is joined into one part."""
KEEP_ALIVE_S = 2.0
"""While the text pauses, an empty part keeps the message open, and finds a request to stop or a new leader."""
PART_BYTES_MAX = 8192
"""Fits a request of 64 KiB even if JSON escapes every byte."""
BREAK_BYTES = 256
"""A full message ends after a line or a word within so many last bytes, which wait until it is known where."""
FAIL_S = 3
"""How long it is tried to end a message as failed. After that the server ends it."""


class Ending(TypedDict, total=False):
    """What the last message gets when it is finished."""

    custom: dict[str, Any]
    buttons: list[Button]


class StreamOptions(Ending, total=False):
    reply: int
    thread: int
    mentions: Mentions
    stop_by: list[str]
    """Who may ask to stop it."""
    at_end: Callable[[], Ending]
    """Gives what is known only after the last part, such as sources."""
    messages_max: int
    """How many messages the text may take. A longer text ends as `failed`, with `too_large`. Default: 16."""
    shared: bool
    """Other processes may write the same `cid`. A message that one of them is writing is left to it.

    `stream` then returns its text so far.
    """


@dataclass(frozen=True)
class Streamed:
    """A text that is written to its end, and durable."""

    seqs: list[int]
    text: str
    stopped: bool


class Source:
    """Reads the iterable in a task of its own, so that a silent model does not hold up the parts."""

    def __init__(self, texts: AsyncIterable[str], bytes_max: int) -> None:
        self.bytes = bytearray()
        self.ended = False
        self.failure: Exception | None = None
        self.changed = asyncio.Event()
        self._texts, self._bytes_max = texts, bytes_max
        self._task: asyncio.Task[None] | None = None

    def start(self) -> None:
        self._task = self._task or asyncio.create_task(self._read())

    def stop(self) -> None:
        if self._task is not None and not self.ended:
            self._task.cancel()
        self.ended = True

    async def close(self) -> None:
        self.stop()
        if self._task is not None:
            await asyncio.wait([self._task], timeout=FAIL_S)

    async def _read(self) -> None:
        try:
            async for text in self._texts:
                if self.ended:
                    break
                self.bytes += text.encode(errors="replace")
                self.changed.set()
                if len(self.bytes) > self._bytes_max:
                    raise too_large()
        except Exception as error:
            self.failure = error
        finally:
            self.ended = True
            self.changed.set()
            if isinstance(self._texts, AsyncGenerator):
                await self._texts.aclose()


class Writer:
    """Writes one text. `send` is the operation that opens a message."""

    def __init__(
        self, calls: Calls, send: Callable[..., Awaitable[Sent]], room: str, bytes_max: int, options: StreamOptions
    ) -> None:
        self._calls, self._send, self._room, self._bytes_max, self._options = calls, send, room, bytes_max, options
        self._messages_max = options.get("messages_max", 16)
        self._shared = options.get("shared", False)
        self._stopped = False
        self._start = 0
        """Where in the text the current message begins."""
        self._offset = 0
        """How much of the current message the server has."""

    async def write(self, texts: AsyncIterable[str], cid: str) -> Streamed:
        source = Source(texts, self._bytes_max * self._messages_max)
        seqs: list[int] = []
        try:
            for number in range(1, self._messages_max + 1):
                sent = await self._open(cid, number)
                seq = sent["seq"]
                if sent["dup"] and not seqs:
                    earlier = await self._calls.live_text(self._room, seq)
                    is_taken = self._shared and earlier["live"] == "writing" and earlier["length"] > 0
                    if is_taken or earlier["live"] in ("finished", "stopped"):
                        return Streamed([seq], earlier["text"], earlier["live"] == "stopped")
                    if earlier["live"] != "writing" or earlier["length"] > 0:
                        await self._fail(seq, earlier["length"], b"")
                        continue
                seqs.append(seq)
                source.start()
                if not await self._write_message(source, seq, is_last=number == self._messages_max):
                    return Streamed(seqs, source.bytes[: self._start].decode(errors="ignore"), self._stopped)
            raise too_large()
        except MadangError as error:
            if self._shared and seqs and error.name in ("wrong_offset", "live_ended"):
                other = await self._calls.live_text(self._room, seqs[-1])
                if other["live"] not in ("failed", "abandoned"):
                    return Streamed(seqs, source.bytes[: self._start].decode() + other["text"], False)
            raise
        finally:
            await source.close()

    async def _open(self, cid: str, number: int) -> Sent:
        """Each try with the same `cid` opens the same messages."""
        names = {"thread", "custom", "stop_by"}
        # A reply to the root of its thread also appears in the room, and so must the rest of it.
        if number == 1 or self._options.get("reply") == self._options.get("thread"):
            names.add("reply")
        if number == 1:
            names.add("mentions")
        else:
            cid = f"{cid if len(cid) <= 56 else hashlib.sha256(cid.encode()).hexdigest()[:56]}.{number}"
        fields = {name: value for name, value in self._options.items() if name in names}
        return await self._send(self._room, cid=cid, text="", live=True, **fields)

    async def _write_message(self, source: Source, seq: int, *, is_last: bool) -> bool:
        """Returns whether the text goes on in another message."""
        self._offset = 0
        try:
            while (goes_on := await self._write_part(source, seq, is_last=is_last)) is None:
                await asyncio.sleep(PART_GAP_S)
            return goes_on
        except BaseException as error:
            name = error.name if isinstance(error, MadangError) else None
            if name == "live_ended":
                ended = await self._calls.live_text(self._room, seq)
                if ended["live"] == "stopped":
                    self._stopped = True
                    self._start += ended["length"]
                    return False
            elif name != "wrong_offset" or not self._shared:
                await self._fail(seq, self._offset, self._next_part(self._message(source)[0]))
            raise

    async def _write_part(self, source: Source, seq: int, *, is_last: bool) -> bool | None:
        """Returns None until the message is finished, and then whether another follows."""
        text, is_whole, has_more = self._message(source)
        if self._offset == len(text) and not is_whole:
            source.changed.clear()
            with suppress(TimeoutError):
                await asyncio.wait_for(source.changed.wait(), KEEP_ALIVE_S)
            text, is_whole, has_more = self._message(source)
        part = self._next_part(text)
        try:
            if is_whole and self._offset + len(part) == len(text):
                goes_on = has_more and not self._stopped
                if goes_on and is_last:
                    raise too_large()
                if source.failure is not None and not has_more:
                    raise source.failure
                ending: Ending = {} if goes_on else self._ending()
                # An answer without words has failed, unless it was stopped.
                failed = None if text.strip() or self._stopped else True
                await self._calls.finish(
                    self._room, seq, offset=self._offset, text=part.decode(), failed=failed, **ending
                )
                self._start += len(text)
                return goes_on
            appended = await self._calls.append(self._room, seq, offset=self._offset, text=part.decode())
            self._offset += len(part)
            if appended.get("stop_asked"):
                self._stopped = True
                source.stop()
        except MadangError as error:
            # If the server is not behind, it has another text, which no repeat changes.
            if error.name != "wrong_offset" or error.length is None or error.length >= self._offset:
                raise
            # What a new leader has may be the text of another process, so all is compared.
            self._offset = 0 if self._shared else character_start(text, error.length)
        return None

    def _ending(self) -> Ending:
        ending: Ending = {"buttons": self._options["buttons"]} if "buttons" in self._options else {}
        return ending | self._options["at_end"]() if "at_end" in self._options else ending

    def _message(self, source: Source) -> tuple[bytes, bool, bool]:
        """The text of the current message so far, whether that is all of it, and whether another message follows."""
        rest = bytes(source.bytes[self._start :])
        full = character_start(rest, self._bytes_max)
        sure = character_start(rest, self._bytes_max - min(BREAK_BYTES, self._bytes_max // 4))
        if not rest[full:].strip():
            return rest[: full if source.ended else sure], source.ended, False
        breaks = (rest.rfind(mark, sure, full) + 1 for mark in (b"\n", b" "))
        return rest[: next(filter(None, breaks), full)], True, True

    def _next_part(self, text: bytes) -> bytes:
        return text[self._offset : character_start(text, self._offset + PART_BYTES_MAX)]

    async def _fail(self, seq: int, offset: int, part: bytes) -> None:
        """Ends a message as failed: with its last part, or else with what the server has."""
        with suppress(MadangError, TimeoutError):
            async with asyncio.timeout(FAIL_S):
                try:
                    await self._calls.finish(self._room, seq, offset=offset, text=part.decode(), failed=True)
                except MadangError as error:
                    offset = offset if error.length is None else error.length
                    await self._calls.finish(self._room, seq, offset=offset, failed=True)


def character_start(text: bytes, at: int) -> int:
    """The last place up to `at` where UTF-8 can be cut."""
    at = min(at, len(text))
    while 0 < at < len(text) and text[at] & 0xC0 == 0x80:
        at -= 1
    return at


def too_large() -> MadangError:
    return MadangError("too_large", "the text needs more messages than `messages_max` allows, and ends as failed")
