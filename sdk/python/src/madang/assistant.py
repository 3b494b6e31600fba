"""Answers people, with the guards that each such bot needs. The events come from a webhook, or from `Madang.answer`."""

import asyncio
import logging
from collections.abc import AsyncIterable, AsyncIterator, Awaitable, Callable
from typing import TYPE_CHECKING, Unpack

from .api import Event, EventMessage, EventPressed
from .stream import StreamOptions
from .webhooks import WebhookPost

if TYPE_CHECKING:
    from .client import Madang

log = logging.getLogger("madang")

# A message with one of these fields gets no answer.
UNANSWERED = ("bot", "webhook", "imported", "imported_id", "deleted")

Answerer = Callable[[EventMessage], AsyncIterable[str] | Awaitable[AsyncIterable[str] | str | None]]
OnPress = Callable[[EventPressed], Awaitable[object]]


class Assistant:
    """Streams what `answerer` gives for each message of a person. `bot` has a bot's token, or is `as_user` of a key.

    Any number of processes may get the same event: one answer is written. An error in one answer is logged, and the
    others go on. Events wait while `at_once_max` are being handled.
    """

    def __init__(
        self,
        bot: "Madang",
        answerer: Answerer,
        *,
        on_press: OnPress | None = None,
        at_once_max: int = 100,
        **options: Unpack[StreamOptions],
    ) -> None:
        self._bot, self._answerer, self._on_press, self._options = bot, answerer, on_press, options
        self._places = asyncio.Semaphore(at_once_max)
        self._running: set[asyncio.Task[None]] = set()
        self._user = bot._headers.get("madang-user", "_server") if bot._has_key else None

    async def receive(self, post: WebhookPost) -> None:
        """Starts the answers to what `verify_post` has returned, and does not wait for them."""
        if post["type"] == "room.events":
            for event in post["data"]["events"]:
                await self._start(event)

    async def close(self, patience_s: float = 20) -> None:
        """Waits for the answers that are being written. Those that take longer end as failed."""
        if self._running and patience_s:
            await asyncio.wait(self._running, timeout=patience_s)
        for task in self._running:
            task.cancel()
        await asyncio.gather(*self._running, return_exceptions=True)

    async def _me(self) -> str:
        self._user = self._user or (await self._bot.me())["user"]
        return self._user

    async def _start(self, event: Event) -> None:
        if event["user"] not in (await self._me(), "_server"):
            await self._places.acquire()
            self._running.add(task := asyncio.create_task(self._handle(event)))
            task.add_done_callback(self._running.discard)
            task.add_done_callback(lambda _: self._places.release())

    async def _handle(self, event: Event) -> None:
        try:
            if event["kind"] == "pressed" and self._on_press is not None:
                await self._on_press(event)
            elif message := await self._question_in(event):
                await self._answer(message)
        except Exception:
            log.exception("no answer to event %d of room %s", event["seq"], event["room"])

    async def _question_in(self, event: Event) -> EventMessage | None:
        """The message of a person that is complete with this event. Programs would answer each other without end."""
        if event["kind"] == "edited" and event.get("live") == "finished":
            page = await self._bot.history(event["room"], after=event["target"] - 1, limit=1)
            event = next((each for each in page["events"] if each["seq"] == event["target"]), event)
        elif "live" in event:
            return None
        if event["kind"] != "message" or any(event.get(mark) for mark in UNANSWERED):
            return None
        return event

    async def _answer(self, message: EventMessage) -> None:
        given = self._answerer(message)
        if texts := given if isinstance(given, AsyncIterable) else await given:
            usual: StreamOptions = {"stop_by": [message["user"]], "shared": True}
            if "thread" in message:
                usual["thread"] = message["thread"]
            parts = _only(texts) if isinstance(texts, str) else texts
            await self._bot.stream(message["room"], parts, cid=f"answer-{message['seq']}", **(usual | self._options))


async def _only(text: str) -> AsyncIterator[str]:
    yield text
