import json
from typing import Any

import pytest
from aiohttp import web
from fake_node import connected, serving

from madang import Crowd, Madang, MadangError

pytestmark = pytest.mark.anyio

JOINS = {3, 5, 6}


def page(after: int, through: int) -> dict[str, Any]:
    events = [{"room": "a", "seq": seq} for seq in range(after + 1, through + 1) if seq not in JOINS]
    return {"events": events, "from_seq": after + 1, "through_seq": through}


def watching(after: int, through: int) -> dict[str, Any]:
    return {"id": 2, "watch": {"page": page(after, through), "watchers": 1}}


async def test_a_watch_skips_reads_gaps_and_goes_on_after_its_seq() -> None:
    first = [
        watching(0, 2),
        {"skip": {"room": "a", "after": 2, "through": 3}},
        {"event": {"room": "a", "seq": 4}},
        {"event": {"room": "other", "seq": 5}},
        {"event": {"room": "a", "seq": 8}},
        {"crowd": {"room": "a", "watchers": 9, "signals": {"heart": 3}}},
        {"unwatched": {"room": "a", "reason": "left"}},
    ]
    second = [
        watching(10, 11),
        {"head": {"room": "a", "last_seq": 12}},
        {"unwatched": {"room": "a", "reason": "banned"}},
    ]
    connections, watches, reads = [first, second], [], []

    async def node(request: web.Request) -> web.StreamResponse:
        if request.path != "/v1/ws":
            assert request.query["skip_members"] == "true"
            reads.append(after := int(request.query["after"]))
            return web.json_response(page(after, min(12, after + 2)))
        socket = web.WebSocketResponse()
        await socket.prepare(request)
        await socket.receive_json()
        await socket.send_json(connected())
        watches.append((await socket.receive_json())["watch"])
        await socket.send_str("\n".join(map(json.dumps, connections.pop(0))))
        await socket.receive()
        return socket

    seqs = []
    crowds: list[Crowd] = []
    async with serving(node) as url, Madang(url, token="t") as guest:
        with pytest.raises(MadangError, match="banned"):
            async for event in guest.watch("a", on_crowd=crowds.append):
                seqs.append(event["seq"])
    assert (seqs, reads) == ([1, 2, 4, 7, 8, 9, 10, 11, 12], [4, 6, 8, 11])
    assert watches == [{"room": "a"}, {"room": "a", "after": 8}]
    assert {"watchers": 9, "signals": {"heart": 3}} in crowds
