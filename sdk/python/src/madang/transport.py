"""Requests to whichever node responds. A request is repeated only if that cannot do anything twice."""

import asyncio
import json
import random
import time
from collections.abc import Awaitable, Callable, Mapping, Sequence
from typing import Any, TypeVar

import aiohttp
from yarl import URL

from .addresses import Addresses
from .errors import MadangError
from .plain_words import PlainWords

T = TypeVar("T")

NOTHING_DONE = frozenset({"unreachable", "rate_limited", "overloaded", "slow_mode"})
"""After these errors every request can be repeated."""
SAME_NODE = frozenset({"rate_limited", "slow_mode", "out_of_order", "draining"})
"""Temporary errors that say nothing against the node. With `draining` it has named the next one."""
SILENCE_S = 10
"""A node that is silent for so long is given up. It starts no attempt later than 5 s after a request."""
CONNECT_S = 3
SLOW_BYTES_PER_S = 8_000
"""The system takes a body long before the line has carried it. A node counts as silent once this line would have."""
LINE_MAX_S = 300


class Transport:
    """The nodes, the connections to them, and the credential. A client shares it with its `as_user` views."""

    def __init__(self, urls: Sequence[str], credential: str, patience_s: float) -> None:
        self.addresses = Addresses(urls)
        self.credential = credential
        self.patience_s = patience_s
        self.text_bytes_max: int | None = None
        self.plain_words = PlainWords()
        self._bytes_under_way = 0
        self._session: aiohttp.ClientSession | None = None

    @property
    def session(self) -> aiohttp.ClientSession:
        if self._session is None:
            timeout = aiohttp.ClientTimeout(sock_connect=CONNECT_S, sock_read=SILENCE_S)
            self._session = aiohttp.ClientSession(timeout=timeout, cookie_jar=aiohttp.DummyCookieJar())
        return self._session

    async def close(self) -> None:
        session, self._session = self._session, None
        if session is not None:
            await session.close()

    async def retry(self, attempt: Callable[[str], Awaitable[T]], *, repeatable: bool, line_s: float = 0) -> T:
        """Runs `attempt` with one node after the other, until it succeeds or `patience_s` is over.

        The `line_s` that a silent node got for a slow line leave the next node its turn.
        """
        end = time.monotonic() + self.patience_s
        failures = 0
        while True:
            url = self.addresses.current
            try:
                return await attempt(url)
            except MadangError as error:
                if error.temporary and error.name not in SAME_NODE:
                    self.addresses.give_up(url)
                if isinstance(error.__cause__, aiohttp.SocketTimeoutError):
                    end, line_s = end + line_s, 0
                pause_s = pause_after(error, failures)
                may_repeat = error.temporary and (repeatable or error.name in NOTHING_DONE)
                if not may_repeat or time.monotonic() + pause_s > end:
                    raise
            failures += 1
            await asyncio.sleep(pause_s)

    async def request(
        self, method: str, target: str, headers: Mapping[str, str], body: bytes | None, *, repeatable: bool
    ) -> bytes:
        """`target` is a path with its query, already encoded."""
        if self.credential:
            headers = {"authorization": f"Bearer {self.credential}", **headers}

        async def attempt(url: str) -> bytes:
            address = URL(url + target, encoded=True)
            timeout = aiohttp.ClientTimeout(sock_connect=CONNECT_S, sock_read=SILENCE_S + line_s)
            try:
                async with self.session.request(
                    method, address, headers=headers, data=body, allow_redirects=False, timeout=timeout
                ) as response:
                    content = await response.read()
            except (aiohttp.ClientConnectorError, aiohttp.ConnectionTimeoutError) as error:
                raise MadangError("unreachable", f"{url}: {error}", temporary=True) from error
            except (aiohttp.ClientError, TimeoutError) as error:
                raise MadangError("no_response", f"{url}: {error!r}", temporary=True) from error
            if response.status >= 300:
                raise _refusal(url, response.status, content)
            return content

        size = len(body or b"")
        self._bytes_under_way += size
        try:
            # Requests that begin together share the line, so all are counted first.
            await asyncio.sleep(0)
            line_s = min(self._bytes_under_way / SLOW_BYTES_PER_S, LINE_MAX_S)
            return await self.retry(attempt, repeatable=repeatable, line_s=line_s)
        finally:
            self._bytes_under_way -= size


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


def _refusal(url: str, status: int, content: bytes) -> MadangError:
    try:
        return MadangError.of(json.loads(content))
    except (ValueError, KeyError, TypeError):
        return status_error(url, status)
