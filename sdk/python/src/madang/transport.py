"""Requests to whichever node responds. A request is repeated only if that cannot do anything twice."""

import asyncio
import json
import random
import time
from collections.abc import AsyncGenerator, Awaitable, Callable, Iterator, Mapping, Sequence
from concurrent.futures import Future
from contextlib import contextmanager, suppress
from typing import Any, TypeVar
from urllib.request import getproxies, proxy_bypass

import aiohttp
from yarl import URL

from .addresses import Addresses
from .errors import MadangError
from .plain_words import PlainWords
from .requests import Request
from .send_order import SendOrder, Turn

T = TypeVar("T")

NOTHING_DONE = frozenset({"unreachable", "rate_limited", "overloaded", "slow_mode"})
"""After these errors every request can be repeated."""
SAME_NODE = frozenset({"rate_limited", "overloaded", "slow_mode", "out_of_order", "draining"})
"""Temporary errors that say nothing against the node. With `draining` it has named the next one."""
NOT_CONNECTED = (aiohttp.ClientConnectorError, aiohttp.ConnectionTimeoutError, aiohttp.ClientHttpProxyError)
SILENCE_S = 10
"""A node that is silent for so long is given up. It starts no attempt later than 5 s after a request."""
CONNECT_S = 3
SLOW_BYTES_PER_S = 8_000
"""The system takes a body long before the line has carried it. A node counts as silent once this line would have."""
LINE_MAX_S = 300
OVERLOAD_TRIES_PER_NODE = 4
PATIENCE_S = 30
OVERLOAD_PATIENCE_S = 600
"""Unless the application has set a patience, each `overloaded` renews that of a message, up to this time in all."""


class Transport:
    """The nodes, the connections to them, and the credential. A client shares it with its `as_user` views."""

    def __init__(
        self, urls: str | Sequence[str], credential: str, patience_s: float | None, proxy: str | bool = False
    ) -> None:
        self.addresses = Addresses([urls] if isinstance(urls, str) else urls)
        self.credential = credential
        self.patience_s = PATIENCE_S if patience_s is None else patience_s
        self.overload_patience_s = OVERLOAD_PATIENCE_S if patience_s is None else patience_s
        self._order = SendOrder()
        self.text_bytes_max: int | None = None
        self.plain_words = PlainWords()
        self._bytes_under_way = 0
        self._proxy = proxy if isinstance(proxy, str) else None
        self._usual_proxies = getproxies() if proxy is True else {}
        self._sessions: dict[asyncio.AbstractEventLoop, tuple[aiohttp.ClientSession, AsyncGenerator[object]]] = {}

    async def session(self) -> aiohttp.ClientSession:
        """That of the running loop, because a connection works only in the loop that has opened it."""
        loop = asyncio.get_running_loop()
        if loop in self._sessions:
            return self._sessions[loop][0]
        session = await anext(holder := _hold_session())
        self._sessions[loop] = (session, holder)
        await self._close_sessions(lambda other: other.is_closed())
        return session

    async def close(self) -> None:
        """The connections of other loops that still run end with those."""
        await self._close_sessions(lambda loop: loop is asyncio.get_running_loop() or loop.is_closed())

    def proxy_for(self, url: str) -> str | None:
        """aiohttp's `trust_env` would also read ~/.netrc, and then refuse the header with the credential."""
        usual = self._usual_proxies.get(URL(url).scheme)
        proxy = usual if usual and not proxy_bypass(URL(url).authority) else self._proxy
        if not proxy:
            return None
        address = proxy if "://" in proxy else f"http://{proxy}"
        if URL(address).scheme not in ("http", "https"):
            raise ValueError("only HTTP proxies are supported: give one as `proxy`, or False for none")
        return address

    def headers_of(self, request: Request, others: Mapping[str, str]) -> dict[str, str]:
        headers = {"authorization": f"Bearer {self.credential}", **others} if self.credential else dict(others)
        return headers if request.body is None else headers | {"content-type": request.content_type}

    @contextmanager
    def under_way(self, request: Request, headers: Mapping[str, str]) -> Iterator[Turn]:
        size = len(request.body or b"")
        self._bytes_under_way += size
        try:
            with self._order.turn(headers.get("madang-user"), request.ordered_in) as turn:
                yield turn
        finally:
            self._bytes_under_way -= size

    @property
    def line_s(self) -> float:
        """What a slow line needs for the requests under way."""
        return min(self._bytes_under_way / SLOW_BYTES_PER_S, LINE_MAX_S)

    async def retry(
        self, attempt: Callable[[str], Awaitable[T]], *, repeatable: bool, line_s: float = 0, turn: Turn | None = None
    ) -> T:
        """Runs `attempt` with one node after the other, until it succeeds or `patience_s` is over."""
        tries = Tries(self, repeatable=repeatable, line_s=line_s, turn=turn)
        while True:
            while earlier := tries.earlier_or_raise():
                with suppress(TimeoutError):
                    await asyncio.wait_for(asyncio.wrap_future(earlier), tries.left_s)
            url = self.addresses.current
            try:
                return await attempt(url)
            except MadangError as error:
                was_silent = isinstance(error.__cause__, aiohttp.SocketTimeoutError)
                pause_s = tries.pause_or_raise(url, error, was_silent=was_silent)
            await asyncio.sleep(pause_s)

    async def request(self, request: Request, headers: Mapping[str, str]) -> bytes:
        async def attempt(url: str) -> bytes:
            session = await self.session()
            try:
                async with session.request(
                    request.method,
                    URL(url + request.target, encoded=True),
                    headers=self.headers_of(request, headers),
                    data=request.body,
                    allow_redirects=False,
                    proxy=self.proxy_for(url),
                    timeout=aiohttp.ClientTimeout(sock_connect=CONNECT_S, sock_read=SILENCE_S + line_s),
                ) as response:
                    content = await response.read()
            except NOT_CONNECTED as error:
                raise unreachable(url, error) from error
            except (aiohttp.ClientError, TimeoutError) as error:
                raise MadangError("no_response", f"{url}: {error!r}", temporary=True) from error
            return content_or_raise(url, request, response.status, content)

        with self.under_way(request, headers) as turn:
            # Requests that begin together share the line, so all are counted first.
            await asyncio.sleep(0)
            line_s = self.line_s
            return await self.retry(attempt, repeatable=request.repeatable, line_s=line_s, turn=turn)

    async def _close_sessions(self, is_over: Callable[[asyncio.AbstractEventLoop], bool]) -> None:
        for loop in filter(is_over, self._sessions.copy()):
            if held := self._sessions.pop(loop, None):
                await held[1].aclose()


class Tries:
    """Decides whether and when one request is tried again, for both clients."""

    def __init__(self, transport: Transport, *, repeatable: bool, line_s: float, turn: Turn | None) -> None:
        self._addresses, self._repeatable, self._line_s = transport.addresses, repeatable, line_s
        self._end = time.monotonic() + transport.patience_s
        self._overload_end = time.monotonic() + transport.overload_patience_s if turn and turn.lane else self._end
        self._patience_s, self._turn = transport.patience_s, turn
        self._has_waited = False
        self._failures = 0
        self._error = MadangError("overloaded", "an earlier message to the room still waits", temporary=True)

    @property
    def left_s(self) -> float:
        """How long it may still wait for an earlier message."""
        return self._overload_end - time.monotonic()

    def earlier_or_raise(self) -> Future[None] | None:
        """What to wait for before the next try."""
        if self._has_waited:
            if self.left_s <= 0:
                raise self._error
            self._renew_patience()
        earlier = self._turn.earlier() if self._turn else None
        self._has_waited = earlier is not None
        return earlier

    def pause_or_raise(self, url: str, error: MadangError, *, was_silent: bool) -> float:
        """The seconds until the next try. The `line_s` that a silent node got leave the next node its turn."""
        # A node that has no place for one more connection says `overloaded` too.
        has_stayed_enough = error.name == "overloaded" and (self._failures + 1) % OVERLOAD_TRIES_PER_NODE == 0
        if (error.temporary and error.name not in SAME_NODE) or has_stayed_enough:
            self._addresses.give_up(url)
        if error.name == "overloaded":
            self._renew_patience()
            if self._turn:
                self._turn.refuse()
        if was_silent:
            self._end, self._line_s = self._end + self._line_s, 0
        pause_s = pause_after(error, self._failures)
        may_repeat = error.temporary and (self._repeatable or error.name in NOTHING_DONE)
        if not may_repeat or time.monotonic() + pause_s > self._end:
            raise error
        self._failures += 1
        self._error = error
        return pause_s

    def _renew_patience(self) -> None:
        self._end = max(self._end, min(time.monotonic() + self._patience_s, self._overload_end))


async def _hold_session() -> AsyncGenerator[aiohttp.ClientSession]:
    """`asyncio.run` closes the generators of its loop at the end, and so this session."""
    timeout = aiohttp.ClientTimeout(sock_connect=CONNECT_S, sock_read=SILENCE_S)
    async with aiohttp.ClientSession(timeout=timeout, cookie_jar=aiohttp.DummyCookieJar()) as session:
        yield session


def unreachable(url: str, error: Exception) -> MadangError:
    # The text of a proxy's refusal may have the proxy's password.
    if isinstance(error, aiohttp.ClientHttpProxyError):
        return MadangError("unreachable", f"{url}: the proxy responded with status {error.status}", temporary=True)
    return MadangError("unreachable", f"{url}: {str(error) or repr(error)}", temporary=True)


def pause_after(error: MadangError, failures: int) -> float:
    """The seconds that the server has asked for, or else full jitter."""
    if error.retry_after_ms is not None:
        return error.retry_after_ms / 1000
    return random.uniform(0, min(5, 0.1 * 2 ** min(failures, 6)))


def status_error(url: str, status: int) -> MadangError:
    """For a status without one of madang's errors. A proxy responds with 5xx while its node is down."""
    if status >= 500 or status == 429:
        return MadangError("no_response", f"{url} responded with status {status}", temporary=True)
    return MadangError("bad_response", f"{url} responded with status {status}: is it the address of a node?")


def parse(content: bytes) -> Any:
    try:
        return json.loads(content)
    except ValueError as error:
        raise MadangError("bad_response", "the response is not JSON: is this the address of a node?") from error


def content_or_raise(url: str, request: Request, status: int, content: bytes) -> bytes:
    if status < 300:
        return content
    error = refusal(url, status, content)
    if request.droppable and error.name == "overloaded":
        return b"{}"
    raise error


def refusal(url: str, status: int, content: bytes) -> MadangError:
    try:
        return MadangError.of(json.loads(content))
    except (ValueError, KeyError, TypeError):
        return status_error(url, status)
