from typing import Any

import pytest
from aiohttp import web
from fake_node import connected, problem, push, serving

from madang import Madang, MadangError, Position

pytestmark = pytest.mark.anyio

START_MS = 1000


def event(room: str, seq: int) -> dict[str, Any]:
    """Listening began between the events 2 and 3 of each room."""
    return {"room": room, "seq": seq, "at_ms": START_MS + seq - 3, "kind": "message", "user": "jun", "text": "\u2028"}


async def heard(
    connections: list[list[dict[str, Any]]], last_seqs: dict[str, int], position: Position | None = None
) -> tuple[str, list[str], set[str]]:
    """The events until the token is revoked, the cursor of each `connect`, and the rooms whose history was read."""
    cursors: list[str] = []
    read: set[str] = set()

    async def node(request: web.Request) -> web.StreamResponse:
        if request.path == "/v1/ws":
            frames = connections.pop(0)
            socket, connect = await push(request, *frames, code=4003 if connections else 3502)
            cursors.append(connect["cursor"])
            return socket
        if request.path == "/v1/rooms":
            my = {"state": "joined"}
            rooms = [{"room": r, "last_seq": seq, "last": event(r, seq), "my": my} for r, seq in last_seqs.items()]
            return web.json_response({"rooms": rooms, "next": None})
        read.add(room := request.path.split("/")[3])
        if room not in last_seqs:
            return problem("not_found")
        after, before = int(request.query.get("after", 0)), int(request.query.get("before", 99))
        events = [event(room, seq) for seq in range(after + 1, min(before, last_seqs[room] + 1))]
        page = events[:2] if "after" in request.query else events[-2:]
        return web.json_response({"events": page, "more": len(events) > 2})

    events = []
    async with serving(node) as url, Madang(url, token="t") as bot:
        with pytest.raises(MadangError, match="revoked"):
            async for each in bot.events(position or Position("c0", {}, START_MS)):
                events.append(f"{each['room']}{each['seq']}")
    return " ".join(events), cursors, read


async def test_a_resume_has_the_newest_cursor_and_drops_repeats() -> None:
    first = [connected(resume="ok"), {"event": event("a", 3)}, {"cursor": "c1"}, {"event": event("a", 4)}]
    drained = [
        {"event": event("a", 4)},
        connected("c2", resume="ok"),
        {"drain": {"reconnect_after_ms": 1, "nodes": []}},
    ]
    last = [{"event": event("a", 5)}, connected(resume="ok")]
    assert await heard([first, drained, last], {}) == ("a3 a4 a5", ["c0", "c1", "c2"], set())


async def test_gaps_and_heads_are_fetched_and_a_lost_room_is_passed_over() -> None:
    heads = [{"head": {"room": room, "last_seq": 9}} for room in ("lost", "a")]
    frames = [connected(resume="ok"), {"event": event("a", 3)}, {"event": event("a", 7)}, *heads]
    assert (await heard([frames], {"a": 9}))[0] == "a3 a4 a5 a6 a7 a8 a9"


async def test_after_a_limited_resume_only_rooms_with_news_are_read() -> None:
    first = [connected(resume="ok"), {"event": event("a", 3)}]
    second = [connected("c1", resume="limited"), {"event": event("a", 5)}, {"event": event("a", 6)}]
    events, _, read = await heard([first, second], {"a": 5, "b": 6, "quiet": 2})
    assert (events, read) == ("a3 a4 a5 b3 b4 b5 b6 a6", {"a", "b"})


async def test_after_a_restore_all_that_is_new_comes_and_nothing_twice() -> None:
    position = Position("c0", {"grown": 6, "shorter": 9, "lost": 4}, START_MS)
    # The backup ends with the event 4 of each room.
    position.times_ms = dict.fromkeys(position.seqs, event("any", 4)["at_ms"])
    frames = [connected("c1", resume="reset"), {"event": event("shorter", 7)}]
    events, _, _ = await heard([frames], {"grown": 7, "shorter": 6, "so_far_quiet": 3}, position)
    assert events == "grown5 grown6 grown7 shorter5 shorter6 so_far_quiet3 shorter7"
    assert (position.cursor, position.seqs) == ("c1", {"grown": 7, "shorter": 7, "so_far_quiet": 3})


async def test_a_drain_is_followed_before_the_other_given_addresses() -> None:
    visited: list[str] = []

    async def node(request: web.Request) -> web.StreamResponse:
        visited.append(f"http://{request.host}")
        drains = [{"drain": {"reconnect_after_ms": 1, "nodes": nodes}} for nodes in ([target], [])]
        return (await push(request, connected(resume="ok"), *drains[len(visited) - 1 :], code=3502))[0]

    async with (
        serving(node) as first,
        serving(node) as second,
        serving(node) as target,
        Madang([first, second], token="t") as bot,
    ):
        with pytest.raises(MadangError, match="revoked"):
            await anext(bot.events(Position("c0", {}, START_MS)))
    assert visited == [first, target, target]


async def test_a_head_during_a_resume_is_fetched_before_the_cursor_moves() -> None:
    position = Position("c0", {"a": 3}, START_MS)
    broken: list[dict[str, Any]] = [{"head": {"room": "a", "last_seq": 5}}, {"cursor": "lost"}]
    whole = [{"head": {"room": "a", "last_seq": 6}}, connected("c1", resume="ok")]
    assert await heard([broken, whole], {"a": 6}, position) == ("a4 a5 a6", ["c0", "c0"], {"a"})
    assert position.cursor == "c1"
