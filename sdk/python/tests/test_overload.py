"""A node that says `overloaded` for minutes makes the client slow."""

import asyncio
from collections.abc import Awaitable
from types import SimpleNamespace

import pytest
from aiohttp import web
from fake_node import problem, serving

from madang import Madang, MadangError, SyncMadang

pytestmark = pytest.mark.anyio


@pytest.mark.parametrize(("patience_s", "tries"), [(None, 60), (30, 3)])
async def test_a_send_is_tried_four_times_a_node_for_ten_minutes_or_the_given_patience(
    monkeypatch: pytest.MonkeyPatch, patience_s: int | None, tries: int
) -> None:
    hosts: list[str] = []
    monkeypatch.setattr("madang.transport.time", SimpleNamespace(monotonic=lambda: 10 * len(hosts)))

    async def node(request: web.Request) -> web.Response:
        hosts.append(f"http://{request.host}")
        return problem("overloaded", True, retry_after_ms=1)

    async with serving(node) as first, serving(node) as second:
        urls = [first, second]
        async with Madang(urls, key="k", patience_s=patience_s) if patience_s else Madang(urls, key="k") as chat:
            with pytest.raises(MadangError, match="overloaded"):
                await chat.server_send("r", text="paid")
    assert hosts == [urls[n // 4 % 2] for n in range(tries)]


@pytest.mark.parametrize("kind", ["tasks", "threads"])
async def test_a_refused_message_holds_back_the_later_ones_of_its_room_only(kind: str) -> None:
    tried: list[str] = []
    taken: list[str] = []
    refused = asyncio.Event()

    async def node(request: web.Request) -> web.Response:
        tried.append(text := (await request.json())["text"])
        if text == "first" and ("elsewhere" not in taken or tried.count(text) < 20):
            if len(tried) > 1:
                refused.set()
            return problem("overloaded", True, retry_after_ms=1)
        taken.append(text)
        return web.json_response({})

    async with serving(node) as url, Madang(url, token="t") as chat:
        with SyncMadang(url, token="t", proxy=False) as blocking:

            def send(room: str, text: str) -> Awaitable[object]:
                if kind == "tasks":
                    return chat.send(room, text=text)
                return asyncio.to_thread(blocking.send, room, text=text)

            first = asyncio.ensure_future(send("r", "first"))
            await refused.wait()
            await asyncio.gather(first, send("r", "second"), send("other", "elsewhere"))
    assert taken == ["elsewhere", "first", "second"]


async def test_messages_that_wait_go_in_order_also_if_some_are_cancelled() -> None:
    tried: asyncio.Queue[None] = asyncio.Queue()
    taken: list[str] = []

    async def node(request: web.Request) -> web.Response:
        if (text := (await request.json())["text"]) == "0":
            tried.put_nowait(None)
            return problem("overloaded", True, retry_after_ms=1)
        taken.append(text)
        return web.json_response({})

    async with serving(node) as url, Madang(url, token="t") as chat:
        sends = []
        for text in "01234":
            sends.append(asyncio.create_task(chat.send("r", text=text)))
            await tried.get()
            await tried.get()
        sends[2].cancel()
        sends[0].cancel()
        await asyncio.wait(sends)
    assert taken == ["1", "3", "4"]


async def test_a_refused_typing_notice_is_dropped() -> None:
    responses = [problem("overloaded", True, retry_after_ms=1), problem("forbidden")]

    async def node(_: web.Request) -> web.Response:
        return responses.pop(0)

    async with serving(node) as url, Madang(url, token="t") as chat:
        assert await chat.typing("r", on=True) == {}
        with pytest.raises(MadangError, match="forbidden"):
            await chat.typing("r", on=True)


async def test_a_new_message_does_not_overtake_those_that_were_held_back() -> None:
    refused, is_over, second_came, may_go_on = (asyncio.Event() for _ in range(4))
    taken: list[str] = []

    async def node(request: web.Request) -> web.Response:
        text = (await request.json())["text"]
        if text == "0" and not is_over.is_set():
            refused.set()
            return problem("overloaded", True, retry_after_ms=1)
        if text == "1":
            second_came.set()
            await may_go_on.wait()
        taken.append(text)
        return web.json_response({})

    async with serving(node) as url, Madang(url, token="t") as chat:
        sends = [asyncio.create_task(chat.send("r", text="0"))]
        for texts in ("", "12", ""):
            await refused.wait()
            refused.clear()
            await refused.wait()
            sends += [asyncio.create_task(chat.send("r", text=text)) for text in texts]
        is_over.set()
        await second_came.wait()
        sends.append(asyncio.create_task(chat.send("r", text="3")))
        await chat.send("other", text="elsewhere")
        may_go_on.set()
        await asyncio.gather(*sends)
    assert taken == ["0", "elsewhere", "1", "2", "3"]


async def test_what_is_no_message_is_tried_for_thirty_seconds(monkeypatch: pytest.MonkeyPatch) -> None:
    tries: list[None] = []
    monkeypatch.setattr("madang.transport.time", SimpleNamespace(monotonic=lambda: 10 * len(tries)))

    async def node(_: web.Request) -> web.Response:
        tries.append(None)
        return problem("overloaded", True, retry_after_ms=1)

    async with serving(node) as url, Madang(url, token="t") as chat:
        with pytest.raises(MadangError, match="overloaded"):
            await chat.history("r")
    assert len(tries) == 3
