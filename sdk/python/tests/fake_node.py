"""A node that does what a test tells it to, for faults that a real one does not have on demand."""

import json
from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import asynccontextmanager
from typing import Any

from aiohttp import web
from aiohttp.test_utils import TestServer

Handler = Callable[[web.Request], Awaitable[web.StreamResponse]]


@asynccontextmanager
async def serving(handler: Handler) -> AsyncIterator[str]:
    app = web.Application()
    app.router.add_route("*", "/{path:.*}", handler)
    async with TestServer(app, host="127.0.0.1") as server:
        yield f"http://127.0.0.1:{server.port}"


def problem(name: str, temporary: bool = False, **more: int) -> web.Response:
    return web.json_response({"title": name, "detail": "so it is", "temporary": temporary, **more}, status=409)


def connected(cursor: str = "c0", **more: str) -> dict[str, Any]:
    limits = {"text_bytes_max": 40}
    return {
        "id": 1,
        "connect": {"user": "bot", "ping_ms": 1000, "nodes": [], "limits": limits, "cursor": cursor} | more,
    }


async def push(request: web.Request, *frames: dict[str, Any], code: int = 4003) -> tuple[web.StreamResponse, Any]:
    """Sends the frames and closes. Also returns the client's `connect`."""
    socket = web.WebSocketResponse()
    await socket.prepare(request)
    command = await socket.receive_json()
    await socket.send_str("\n".join(json.dumps(frame, ensure_ascii=False) for frame in frames))
    await socket.close(code=code)
    return socket, command["connect"]


async def parts(*texts: str) -> AsyncIterator[str]:
    for text in texts:
        yield text
