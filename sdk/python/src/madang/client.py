"""The client: the generated calls, and what is built on them."""

import asyncio
import copy
import uuid
from collections.abc import AsyncGenerator, AsyncIterable, AsyncIterator, Awaitable, Callable, Mapping, Sequence
from contextlib import aclosing
from typing import Any, ParamSpec, Self, TypeVar, Unpack

from . import requests
from .api import Calls, Event, LoggedIn, UploadedFile
from .assistant import Answerer as Answerer
from .assistant import Assistant, OnPress
from .errors import MadangError
from .events import Listener, Position, frames
from .paging import turn_page
from .stream import Streamed, StreamOptions, Writer
from .transport import PATIENCE_S, Transport, parse
from .watching import Crowd, Watcher

P = ParamSpec("P")
PageT = TypeVar("PageT", bound=Mapping[str, object])

DEFAULT_TEXT_BYTES_MAX = 16_384


class Madang(Calls):
    """A client with a server's `key`, or with a bot's `token`. Each operation is a method.

    A call tries one node of `urls` after the other, and starts no further try after `patience_s`: by default 30
    seconds, and 10 minutes for a message to overloaded nodes. `text_bytes_max` is the server's limit of that name.
    Without it, the first `stream` connects once to learn it. `proxy` is the address of an HTTP proxy, or says whether
    HTTP_PROXY, HTTPS_PROXY and NO_PROXY count.

    A node may be silent for 10 seconds, plus the time that the requests under way would need at 8 kB/s, up to 5
    minutes. After `overloaded` a call waits for the time that the server names, and moves to the next node only after
    four tries. While a message is being refused, the same user's later messages to that room wait behind it, and then
    go in order. A refused `typing` is dropped without an error.

    The calls work in any event loop. Each loop has its own connections, which end with its `asyncio.run`.
    """

    def __init__(
        self,
        urls: str | Sequence[str],
        *,
        key: str | None = None,
        token: str | None = None,
        patience_s: float | None = None,
        text_bytes_max: int | None = None,
        proxy: str | bool = False,
    ) -> None:
        if bool(key) == bool(token):
            raise ValueError("give either `key`, a server key, or `token`, the token of a bot or a user")
        self._transport = Transport(urls, key or token or "", patience_s, proxy)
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
        proxy: str | bool = False,
    ) -> LoggedIn:
        """Logs a user in, and returns the `token` for a client. After `code_required`, call it again with `code`.

        If calls raise `second_factor_required`, run `begin_second_factor` and `confirm_second_factor` with that client.
        After `reauthentication_required`, run `reauthenticate` and repeat the call.
        """
        request = requests.of_login(user=user, password=password, code=code, device=device, device_key=device_key)
        transport = Transport(urls, "", PATIENCE_S, proxy)
        try:
            login: LoggedIn = parse(await transport.request(request, {}))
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
        """All pages of a list: `pages(chat.members, room)`, or oldest first `pages(chat.history, room, after=0)`.

        A list whose rest cannot be requested raises `TypeError`.
        """
        has_more = True
        while has_more:
            page = await call(*args, **kwargs)
            has_more = turn_page(call, kwargs, page)
            yield page

    async def upload(self, room: str, content: bytes, *, name: str) -> UploadedFile:
        """Uploads a file in one request. A message then refers to it in `content`."""
        request = requests.of_upload(self._transport.plain_words, room, content, name)
        uploaded: UploadedFile = parse(await self._transport.request(request, self._headers))
        return uploaded

    async def download(self, room: str, file: str) -> bytes:
        return await self._transport.request(requests.of_download(room, file), self._headers)

    def events(
        self, position: Position | None = None, *, save: Callable[[Position], None] | None = None
    ) -> AsyncGenerator[Event]:
        """The events of all rooms of the bot, from `position` or from now on. Reconnects until the token ends.

        `position` moves past an event when the loop asks for the next one. `save` is called with it whenever it
        has moved, also by the first connection, and blocks the event loop while it runs.
        """
        return Listener(self, self._transport, position or Position(), self.online, save).events()

    def watch(
        self, room: str, *, after: int | None = None, on_crowd: Callable[[Crowd], None] | None = None
    ) -> AsyncGenerator[Event]:
        """The events of an open room, each once and in order: its newest page, or all `after` a seq, and then new ones.

        The `token` may be the code of a watch link. It reconnects until the watch ends, and then raises `banned`,
        `closed`, `deleted` or the error of the token. `on_crowd` is called while the loop waits for an event.
        """
        return Watcher(self, self._transport, room, after, on_crowd).events()

    async def stream(
        self, room: str, texts: AsyncIterable[str], *, cid: str | None = None, **options: Unpack[StreamOptions]
    ) -> Streamed:
        """Writes a live message, and further ones if the text is long.

        If `texts` raises, or this call is cancelled, the message ends as `failed`. If a reader asks to stop, `texts` is
        closed. With the `cid` of a finished message it writes nothing; one that broke off is followed by a new one.
        A text without any words ends as `failed` too, even with buttons. If the room gets a new leader, the text is
        sent again.

        The first call connects once to learn `limits.text_bytes_max`, unless the client was given `text_bytes_max`. A
        bot with too many rooms to connect assumes 16,384.
        """
        send = self.server_send if self._has_key and not self._headers else self.send
        writer = Writer(self, send, room, await self._text_bytes_max(), options)
        return await writer.write(texts, cid or uuid.uuid4().hex)

    async def answer(
        self,
        answerer: Answerer,
        *,
        on_press: OnPress | None = None,
        at_once_max: int = 100,
        **options: Unpack[StreamOptions],
    ) -> None:
        """Runs an `Assistant` with the events of a connection, until it is cancelled or the token ends."""
        assistant = Assistant(self, answerer, on_press=on_press, at_once_max=at_once_max, **options)
        await assistant._me()
        try:
            async with aclosing(self.events()) as events:
                async for event in events:
                    await assistant._start(event)
        finally:
            await assistant.close(0)

    async def _text_bytes_max(self) -> int:
        """Only a connection is told the limits. A bot without the scope `read`, or with too many rooms, has none."""

        async def connect(url: str) -> None:
            async with frames(self._transport, url, {}) as received:
                while "connect" not in await anext(received):
                    pass

        if self._transport.text_bytes_max is None:
            try:
                await self._transport.retry(connect, repeatable=True)
            except MadangError as error:
                if error.name not in ("forbidden", "too_large", "bad_response"):
                    raise
                self._transport.text_bytes_max = DEFAULT_TEXT_BYTES_MAX
        return self._transport.text_bytes_max or DEFAULT_TEXT_BYTES_MAX

    async def _call(self, operation: str, method: str, path: str, arguments: dict[str, Any]) -> Any:
        request = requests.of_operation(self._transport.plain_words, operation, method, path, arguments)
        response = parse(await self._transport.request(request, self._headers))
        self._transport.plain_words.learn(response)
        return response
