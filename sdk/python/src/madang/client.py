"""The client: the generated calls, and what is built on them."""

import asyncio
import copy
import inspect
import json
import logging
import uuid
from collections.abc import AsyncGenerator, AsyncIterable, AsyncIterator, Awaitable, Callable, Mapping, Sequence
from contextlib import aclosing
from typing import Any, ParamSpec, Self, TypeVar, Unpack
from urllib.parse import quote, urlencode

from .api import REPEATABLE, REPEATABLE_WITH, Calls, Event, EventMessage, EventPressed, LoggedIn, UploadedFile
from .errors import MadangError
from .events import Listener, Position, frames
from .stream import Streamed, StreamOptions, Writer
from .transport import Transport, parse

log = logging.getLogger("madang")

P = ParamSpec("P")
PageT = TypeVar("PageT", bound=Mapping[str, object])
Answerer = Callable[[EventMessage], AsyncIterable[str] | Awaitable[AsyncIterable[str] | str | None]]

DEFAULT_TEXT_BYTES_MAX = 16_384
PATIENCE_S = 30


class Madang(Calls):
    """A client with a server's `key`, or with a bot's `token`. Each operation is a method.

    A call tries one node of `urls` after the other, and starts no further try after `patience_s`. `text_bytes_max` is
    the server's limit of that name. Without it, the first `stream` connects once to learn it.
    """

    def __init__(
        self,
        urls: str | Sequence[str],
        *,
        key: str | None = None,
        token: str | None = None,
        patience_s: float = PATIENCE_S,
        text_bytes_max: int | None = None,
    ) -> None:
        if bool(key) == bool(token):
            raise ValueError("give either `key`, a server key, or `token`, the token of a bot or a user")
        self._transport = Transport([urls] if isinstance(urls, str) else urls, key or token or "", patience_s)
        self._transport.text_bytes_max = text_bytes_max
        self._has_key = bool(key)
        self._headers: dict[str, str] = {}
        self.online = asyncio.Event()
        """Set while `events` or `answer` is connected."""

    @staticmethod
    async def log_in(
        urls: str | Sequence[str],
        *,
        user: str,
        password: str,
        code: str | None = None,
        device: str | None = None,
        device_key: str | None = None,
    ) -> LoggedIn:
        """Logs a user in, and returns the `token` for a client. After `code_required`, call it again with `code`."""
        given = {"user": user, "password": password, "code": code, "device": device, "device_key": device_key}
        body = _json({name: value for name, value in given.items() if value is not None}).encode(errors="replace")
        headers = {"content-type": "application/json"}
        transport = Transport([urls] if isinstance(urls, str) else urls, "", PATIENCE_S)
        try:
            login: LoggedIn = parse(await transport.request("POST", "/v1/login", headers, body, repeatable=False))
        finally:
            await transport.close()
        return login

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    async def close(self) -> None:
        await self._transport.close()

    def as_user(self, user: str) -> Self:
        """The same key and connections, acting as a user or a bot of the product."""
        if not self._has_key or not user:
            raise ValueError("`as_user` needs a client with a server key, and a user id")
        view = copy.copy(self)
        view._headers = {"madang-user": user}
        return view

    @staticmethod
    async def pages(call: Callable[P, Awaitable[PageT]], *args: P.args, **kwargs: P.kwargs) -> AsyncIterator[PageT]:
        """All pages of a list whose responses have `next`: `pages(chat.members, room)`."""
        name = "next" if "next" in inspect.signature(call).parameters else "after"
        while True:
            page = await call(*args, **kwargs)
            yield page
            if not page.get("next"):
                return
            kwargs[name] = page["next"]

    async def upload(self, room: str, content: bytes, *, name: str) -> UploadedFile:
        """Uploads a file in one request. A message then refers to it in `content`."""
        # An encrypted file has this name.
        if name != "secret":
            self._transport.plain_words.check("upload", room)
        target = f"/v1/rooms/{_segment(room)}/files?{urlencode({'name': name}, quote_via=quote)}"
        headers = self._headers | {"content-type": "application/octet-stream"}
        # A repeat leaves at most a file that no message refers to.
        uploaded: UploadedFile = parse(await self._transport.request("POST", target, headers, content, repeatable=True))
        return uploaded

    async def download(self, room: str, file: str) -> bytes:
        target = f"/v1/rooms/{_segment(room)}/files/{_segment(file)}"
        return await self._transport.request("GET", target, self._headers, None, repeatable=True)

    def events(self, position: Position | None = None) -> AsyncGenerator[Event]:
        """The events of all rooms of the bot, from `position` or from now on. Reconnects until the token ends.

        `position` moves past an event when the loop asks for the next one.
        """
        return Listener(self, self._transport, position or Position(), self.online).events()

    async def stream(
        self, room: str, texts: AsyncIterable[str], *, cid: str | None = None, **options: Unpack[StreamOptions]
    ) -> Streamed:
        """Writes a live message, and further ones if the text is long.

        If `texts` raises, or this call is cancelled, the message ends as `failed`. If a reader asks to stop, `texts` is
        closed. With the `cid` of a finished message it writes nothing; one that broke off is followed by a new one.
        """
        send = self.server_send if self._has_key and not self._headers else self.send
        writer = Writer(self, send, room, await self._text_bytes_max(), options)
        return await writer.write(texts, cid or uuid.uuid4().hex)

    async def answer(
        self,
        answerer: Answerer,
        *,
        on_press: Callable[[EventPressed], Awaitable[object]] | None = None,
        at_once_max: int = 100,
        **options: Unpack[StreamOptions],
    ) -> None:
        """Streams what `answerer` gives for each message of a person, until it is cancelled or the token ends.

        An error in one answer is logged, and the others go on. Events wait while `at_once_max` are being handled.
        """
        me = (await self.me())["user"]
        places = asyncio.Semaphore(at_once_max)
        running: set[asyncio.Task[None]] = set()

        async def handle(event: Event) -> None:
            try:
                if event["kind"] == "pressed" and on_press is not None:
                    await on_press(event)
                elif message := await self._question_in(event):
                    await self._answer(message, answerer, options)
            except Exception:
                log.exception("no answer to event %d of room %s", event["seq"], event["room"])
            finally:
                places.release()

        try:
            async with aclosing(self.events()) as events:
                async for event in events:
                    if event["user"] not in (me, "_server"):
                        await places.acquire()
                        running.add(task := asyncio.create_task(handle(event)))
                        task.add_done_callback(running.discard)
        finally:
            for task in running:
                task.cancel()
            await asyncio.gather(*running, return_exceptions=True)

    async def _question_in(self, event: Event) -> EventMessage | None:
        """The message of a person that is complete with this event. Programs would answer each other without end."""
        if event["kind"] == "edited" and event.get("live") == "finished":
            page = await self.history(event["room"], after=event["target"] - 1, limit=1)
            event = next((each for each in page["events"] if each["seq"] == event["target"]), event)
        elif "live" in event:
            return None
        if event["kind"] != "message" or any(event.get(mark) for mark in ("bot", "webhook", "imported", "deleted")):
            return None
        return event

    async def _answer(self, message: EventMessage, answerer: Answerer, options: StreamOptions) -> None:
        given = answerer(message)
        if texts := given if isinstance(given, AsyncIterable) else await given:
            usual: StreamOptions = {"stop_by": [message["user"]]}
            if "thread" in message:
                usual["thread"] = message["thread"]
            parts = _only(texts) if isinstance(texts, str) else texts
            await self.stream(message["room"], parts, cid=f"answer-{message['seq']}", **(usual | options))

    async def _text_bytes_max(self) -> int:
        """Only a connection is told the limits, and a bot without the scope `read` cannot connect."""

        async def connect(url: str) -> None:
            async with frames(self._transport, url, None) as received:
                while "connect" not in await anext(received):
                    pass

        if self._transport.text_bytes_max is None:
            try:
                await self._transport.retry(connect, repeatable=True)
            except MadangError as error:
                if error.name not in ("forbidden", "bad_response"):
                    raise
                self._transport.text_bytes_max = DEFAULT_TEXT_BYTES_MAX
        return self._transport.text_bytes_max or DEFAULT_TEXT_BYTES_MAX

    async def _call(self, operation: str, method: str, path: str, arguments: dict[str, Any]) -> Any:
        fields = {name.removesuffix("_"): value for name, value in arguments.items() if value is not None}
        del fields["self"]
        self._transport.plain_words.check(operation, fields.get("room"))
        if "cid" in arguments:
            fields.setdefault("cid", uuid.uuid4().hex)
        repeatable = operation in REPEATABLE or REPEATABLE_WITH.get(operation) in fields
        target = "/".join(_segment(fields.pop(part[1:-1], "")) if "{" in part else part for part in path.split("/"))
        headers, body = self._headers, None
        if method not in ("GET", "DELETE"):
            headers = headers | {"content-type": "application/json"}
            body = _json(fields).encode(errors="replace")
        elif fields:
            query = {name: value if isinstance(value, str) else _json(value) for name, value in fields.items()}
            target += f"?{urlencode(query, quote_via=quote)}"
        response = parse(await self._transport.request(method, target, headers, body, repeatable=repeatable))
        self._transport.plain_words.learn(response)
        return response


def _json(value: object) -> str:
    return json.dumps(value, ensure_ascii=False, separators=(",", ":"))


def _segment(value: object) -> str:
    """With one of these values the path would lead to another operation."""
    if value in ("", ".", ".."):
        raise MadangError("bad_request", f"{value!r} is not an id")
    return quote(str(value), safe="")


async def _only(text: str) -> AsyncIterator[str]:
    yield text
