"""Requests that block their thread, by the rules of `Transport`."""

import os
import ssl
import time
from collections.abc import Mapping
from concurrent.futures import wait
from threading import TIMEOUT_MAX

import httpx

from .errors import MadangError
from .requests import Request
from .transport import CONNECT_S, SILENCE_S, Transport, Tries, content_or_raise

LIMITS = httpx.Limits(max_connections=100, keepalive_expiry=15)
"""As aiohttp has them."""


class SyncTransport:
    """For any number of threads. `shared` has the nodes and the credential."""

    def __init__(self, shared: Transport) -> None:
        self._shared = shared
        self._pools: dict[tuple[int, str | None], httpx.HTTPTransport] = {}
        """By process and proxy. After a fork, two processes on one connection would read each other's responses."""

    def close(self) -> None:
        pools, self._pools = self._pools.copy(), {}
        for (process, _), pool in pools.items():
            if process == os.getpid():
                pool.close()

    def request(self, request: Request, headers: Mapping[str, str]) -> bytes:
        headers = self._shared.headers_of(request, headers)
        with self._shared.under_way(request, headers) as turn:
            line_s = self._shared.line_s
            tries = Tries(self._shared, repeatable=request.repeatable, line_s=line_s, turn=turn)
            while True:
                while earlier := tries.earlier_or_raise():
                    wait([earlier], min(tries.left_s, TIMEOUT_MAX))
                url = self._shared.addresses.current
                try:
                    return self._attempt(url, request, headers, SILENCE_S + line_s)
                except MadangError as error:
                    was_silent = isinstance(error.__cause__, httpx.ReadTimeout | httpx.WriteTimeout)
                    pause_s = tries.pause_or_raise(url, error, was_silent=was_silent)
                time.sleep(pause_s)

    def _attempt(self, url: str, request: Request, headers: Mapping[str, str], silence_s: float) -> bytes:
        limits = {"timeout": httpx.Timeout(silence_s, connect=CONNECT_S).as_dict()}
        sent = httpx.Request(
            request.method, url + request.target, headers=headers, content=request.body, extensions=limits
        )
        try:
            response = self._pool(url).handle_request(sent)
            content = response.read()
        except httpx.LocalProtocolError:
            # Its text would show the credential.
            raise ValueError("the key, token or user id has a line break, or a space at its end") from None
        except (httpx.ConnectError, httpx.ConnectTimeout, httpx.PoolTimeout, httpx.ProxyError) as error:
            raise MadangError("unreachable", f"{url}: {error}", temporary=True) from error
        except httpx.RequestError as error:
            raise MadangError("no_response", f"{url}: {error!r}", temporary=True) from error
        return content_or_raise(url, request, response.status_code, content)

    def _pool(self, url: str) -> httpx.HTTPTransport:
        key = (os.getpid(), proxy := self._shared.proxy_for(url))
        if pool := self._pools.get(key):
            return pool
        # The system's certificate authorities, as with aiohttp.
        pool = httpx.HTTPTransport(verify=ssl.create_default_context(), proxy=proxy, limits=LIMITS)
        return self._pools.setdefault(key, pool)
