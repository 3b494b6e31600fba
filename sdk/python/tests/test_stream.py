import asyncio
from collections.abc import AsyncIterator
from typing import Any

import pytest
from aiohttp import web
from fake_node import connected, parts, problem, push, serving

from madang import Assistant, Madang, MadangError

pytestmark = pytest.mark.anyio


class Room:
    """Live messages of up to 40 bytes, by their `cid`."""

    bot: Madang

    def __init__(self) -> None:
        self.messages: dict[str, dict[str, Any]] = {}
        self.appended = asyncio.Event()
        self.stop_asked = False

    def shown(self) -> list[tuple[str, str]]:
        return [(message["text"], message["live"]) for message in self.messages.values()]

    async def handle(self, request: web.Request) -> web.StreamResponse:
        if request.path == "/v1/ws":
            return (await push(request, connected()))[0]
        if request.path == "/v1/me":
            return web.json_response({"user": "bot"})
        fields = await request.json() if request.can_read_body else {}
        if request.path.endswith("/messages"):
            dup = fields["cid"] in self.messages
            self.messages.setdefault(fields["cid"], fields | {"live": "writing"})
            return web.json_response({"seq": list(self.messages).index(fields["cid"]), "dup": dup})
        *_, seq, action = request.path.split("/")
        message = list(self.messages.values())[int(seq)]
        length = len(message["text"].encode())
        if action == "live":
            return web.json_response(message | {"length": length})
        if message["live"] != "writing":
            return problem("live_ended")
        if fields.pop("offset") != length:
            return problem("wrong_offset", length=length)
        message["text"] += fields.pop("text", "")
        assert len(message["text"].encode()) <= 40
        if action == "finish":
            message |= fields | {"live": "failed" if "failed" in fields else "finished"}
        self.appended.set()
        return web.json_response({"stop_asked": self.stop_asked})


@pytest.fixture
async def room() -> AsyncIterator[Room]:
    room = Room()
    async with serving(room.handle) as url, Madang(url, token="t") as room.bot:
        yield room


@pytest.mark.parametrize("text", ["word " * 30, "가" * 50, "x" * 40, "x" * 40 + "\n"])
async def test_a_long_text_goes_on_in_next_messages(room: Room, text: str) -> None:
    written = await room.bot.stream("r", parts(*text), cid="c" * 64, reply=1, at_end=lambda: {"custom": {"n": 1}})
    assert "".join(text for text, _ in room.shown()) == written.text == text.rstrip("\n")
    first, last = room.messages["c" * 64], list(room.messages.values())[-1]
    assert [each for each in room.messages.values() if "reply" in each] == [first]
    assert [each for each in room.messages.values() if "custom" in each] == [last]
    assert all(live == "finished" for _, live in room.shown()) and all(len(cid) <= 64 for cid in room.messages)


async def test_an_endless_text_ends_as_failed(room: Room) -> None:
    with pytest.raises(MadangError, match="too_large"):
        await room.bot.stream("r", parts(*["x"] * 1000), messages_max=2)
    assert room.shown() == [("x" * 40, "finished"), ("x" * 40, "failed")]


async def test_a_new_leader_gets_the_text_again(room: Room) -> None:
    async def model() -> AsyncIterator[str]:
        yield "안녕"
        await room.appended.wait()
        room.messages["c"]["text"] = ""
        yield "!"

    await room.bot.stream("r", model(), cid="c")
    assert room.shown() == [("안녕!", "finished")]


async def test_a_failed_text_ends_at_once_and_its_cid_can_be_used_again(room: Room) -> None:
    async def model() -> AsyncIterator[str]:
        yield "half"
        raise LookupError

    with pytest.raises(LookupError):
        await room.bot.stream("r", model(), cid="c")
    for text in ("whole", "not written"):
        assert (await room.bot.stream("r", parts(text), cid="c")).text == "whole"
    assert room.shown() == [("half", "failed"), ("whole", "finished")]


QUESTION: Any = {"type": "room.events", "data": {"events": [{"room": "r", "seq": 7, "kind": "message", "user": "jun"}]}}


@pytest.mark.parametrize("when", ["before", "at_once", "at_a_new_leader"])
async def test_an_answer_that_another_worker_writes_is_left_to_it(
    room: Room, when: str, caplog: pytest.LogCaptureFixture
) -> None:
    async def model(_: object) -> AsyncIterator[str]:
        if when == "at_a_new_leader":
            yield "my long "
            await room.appended.wait()
        room.messages["answer-7"]["text"] = "its"
        yield "answer"

    room.messages["answer-7"] = {"text": "its" if when == "before" else "", "live": "writing"}
    assistant = Assistant(room.bot, model)
    await assistant.receive(QUESTION)
    await assistant.close()
    assert (room.shown(), caplog.text) == ([("its", "writing")], "")


@pytest.mark.parametrize("mark", [None, "bot", "webhook", "imported", "imported_id", "deleted"])
async def test_only_a_new_message_of_a_person_is_answered(room: Room, mark: str | None) -> None:
    asked: list[object] = []

    async def model(message: object) -> None:
        asked.append(message)

    event = QUESTION["data"]["events"][0] | ({mark: "7"} if mark else {})
    assistant = Assistant(room.bot, model)
    await assistant.receive(QUESTION | {"data": {"events": [event]}})
    await assistant.close()
    assert asked == ([] if mark else [event])


@pytest.mark.parametrize(("patience_s", "end"), [(20, ("so on", "finished")), (0, ("so", "failed"))])
async def test_a_worker_that_stops_ends_its_answers(room: Room, patience_s: int, end: tuple[str, str]) -> None:
    stopping = asyncio.Event()

    async def model(_: object) -> AsyncIterator[str]:
        yield "so"
        await stopping.wait()
        yield " on"

    assistant = Assistant(room.bot, model)
    await assistant.receive(QUESTION | {"type": "room.unread", "data": {}})
    await assistant.receive(QUESTION)
    await room.appended.wait()
    if patience_s:
        stopping.set()
    await assistant.close(patience_s)
    assert room.shown() == [end]


@pytest.mark.parametrize("how", ["asked", "cancelled"])
async def test_a_silent_model_is_closed(room: Room, how: str) -> None:
    closed = asyncio.Event()

    async def model() -> AsyncIterator[str]:
        try:
            yield "so"
            await asyncio.Future()
        finally:
            closed.set()

    room.stop_asked = how == "asked"
    task = asyncio.create_task(room.bot.stream("r", model()))
    if how == "asked":
        assert (await task).stopped
    else:
        await room.appended.wait()
        task.cancel()
        await asyncio.wait([task])
    assert closed.is_set()
    assert room.shown() == [("so", "finished" if how == "asked" else "failed")]
