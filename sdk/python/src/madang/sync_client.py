"""The client for code without asyncio."""

import asyncio
import copy
from collections.abc import AsyncIterator, Callable, Generator, Iterable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from itertools import islice
from queue import SimpleQueue
from typing import Any, Self, Unpack

from . import requests
from .api import LoggedIn, SyncCalls, UploadedFile
from .client import Madang, P, PageT
from .paging import turn_page
from .stream import Streamed, StreamOptions
from .sync_transport import SyncTransport
from .transport import PATIENCE_S, Transport, parse


class SyncMadang(SyncCalls):
    """As `Madang`, but each call blocks until its response. All threads can share one, also after a fork."""

    def __init__(
        self,
        urls: str | Sequence[str],
        *,
        key: str | None = None,
        token: str | None = None,
        patience_s: float | None = None,
        text_bytes_max: int | None = None,
        proxy: str | bool = True,
    ) -> None:
        self._async = Madang(
            urls, key=key, token=token, patience_s=patience_s, text_bytes_max=text_bytes_max, proxy=proxy
        )
        self._transport = SyncTransport(self._async._transport)
        self._words = self._async._transport.plain_words

    @staticmethod
    def log_in(
        urls: str | Sequence[str],
        *,
        user: str,
        password: str,
        code: str | None = None,
        device: str | None = None,
        device_key: str | None = None,
        proxy: str | bool = True,
    ) -> LoggedIn:
        """Logs a user in, and returns the `token` for a client. After `code_required`, call it again with `code`."""
        request = requests.of_login(user=user, password=password, code=code, device=device, device_key=device_key)
        with closing(SyncTransport(Transport(urls, "", PATIENCE_S, proxy))) as transport:
            login: LoggedIn = parse(transport.request(request, {}))
        return login

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        self._transport.close()

    def as_user(self, user: str) -> Self:
        """The same key and connections, acting as a user or a bot of the product."""
        view = copy.copy(self)
        view._async = self._async.as_user(user)
        return view

    @staticmethod
    def pages(call: Callable[P, PageT], *args: P.args, **kwargs: P.kwargs) -> Iterator[PageT]:
        """All pages of a list: `pages(chat.members, room)`, or oldest first `pages(chat.history, room, after=0)`."""
        has_more = True
        while has_more:
            page = call(*args, **kwargs)
            has_more = turn_page(call, kwargs, page)
            yield page

    def upload(self, room: str, content: bytes, *, name: str) -> UploadedFile:
        """Uploads a file in one request. A message then refers to it in `content`."""
        uploaded: UploadedFile = parse(self._request(requests.of_upload(self._words, room, content, name)))
        return uploaded

    def download(self, room: str, file: str) -> bytes:
        return self._request(requests.of_download(room, file))

    def stream(
        self, room: str, texts: Iterable[str], *, cid: str | None = None, **options: Unpack[StreamOptions]
    ) -> Streamed:
        """As `Madang.stream`, which runs in another thread and keeps the message open while `texts` blocks.

        `texts` is read in the caller's thread, to which a framework binds its request and its database connection.
        `at_end` is called in the other thread. After a request to stop, this returns once `texts` has yielded its next
        string.
        """
        iterator = iter(texts)
        wanted: SimpleQueue[bool] = SimpleQueue()
        # One text, none at the end, or None after a failure.
        given: SimpleQueue[list[str] | None] = SimpleQueue()

        async def parts() -> AsyncIterator[str]:
            wanted.put(True)
            while part := await asyncio.to_thread(given.get):
                yield part[0]
                wanted.put(True)
            if part is None:
                raise InterruptedError

        with ThreadPoolExecutor(1, "madang-stream") as thread:
            try:
                written = thread.submit(lambda: asyncio.run(self._async.stream(room, parts(), cid=cid, **options)))
                written.add_done_callback(lambda _: wanted.put(False))
                while wanted.get():
                    given.put(list(islice(iterator, 1)))
            finally:
                given.put(None)
                if isinstance(iterator, Generator):
                    iterator.close()
        return written.result()

    def _call(self, operation: str, method: str, path: str, arguments: dict[str, Any]) -> Any:
        response = parse(self._request(requests.of_operation(self._words, operation, method, path, arguments)))
        self._words.learn(response)
        return response

    def _request(self, request: requests.Request) -> bytes:
        return self._transport.request(request, self._async._headers)
