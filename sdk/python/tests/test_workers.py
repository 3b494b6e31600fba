"""One client for a whole application: its threads, event loops and processes, and its proxy."""

import asyncio
import json
import os
import subprocess
import sys
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from typing import Any

import pytest
from aiohttp import web
from anyio.from_thread import start_blocking_portal
from fake_node import Handler, problem, serving

from madang import Madang, MadangError, SyncMadang

Serve = Callable[[Handler], str]


@pytest.fixture
def serve() -> Iterator[Serve]:
    """Starts fake nodes in another thread."""
    with start_blocking_portal() as portal, ExitStack() as stack:
        yield lambda handler: stack.enter_context(portal.wrap_async_context_manager(serving(handler)))


async def echo(request: web.Request) -> web.Response:
    port = request.get_extra_info("peername")[1]
    return web.json_response({"user": request.headers.get("madang-user", ""), "port": port})


def run_program(code: str, url: str) -> Any:
    """In a process of its own, which must end without a complaint."""
    command = [sys.executable, "-c", f"import asyncio, os, madang\nurl = {url!r}\n{code}"]
    ended = subprocess.run(command, capture_output=True, env=os.environ | {"PYTHONPATH": os.pathsep.join(sys.path)})
    assert (ended.returncode, ended.stderr.decode()) == (0, "")
    return [json.loads(line) for line in ended.stdout.splitlines()]


def test_a_client_with_asyncio_works_in_one_loop_after_another(serve: Serve) -> None:
    code = """
chat = madang.Madang(url, key="k")
async def view():
    print([(await chat.server_send("r", text="paid"))["port"] for _ in range(2)])
for _ in range(3):
    asyncio.run(view())
"""
    assert [len(set(ports)) for ports in run_program(code, serve(echo))] == [1, 1, 1]


def test_a_forked_worker_has_its_own_connection_and_leaves_that_of_its_parent_open(serve: Serve) -> None:
    code = """
with madang.SyncMadang(url, key="k") as chat:
    print(chat.me()["port"], flush=True)
    if os.fork():
        os.wait()
    print(chat.me()["port"])
"""
    before, child, after = run_program(code, serve(echo))
    assert before == after != child


def test_threads_call_at_the_same_time_with_one_client(serve: Serve) -> None:
    users, all_there = ["a", "b", "c", "d"], asyncio.Barrier(4)

    async def node(request: web.Request) -> web.Response:
        await all_there.wait()
        return await echo(request)

    other = Madang(url := serve(node), key="k")
    with SyncMadang(url, key="k") as chat, ThreadPoolExecutor(4) as threads:
        assert list(threads.map(lambda user: chat.as_user(user).me()["user"], users)) == users
        assert list(threads.map(lambda user: asyncio.run(other.as_user(user).me())["user"], users)) == users


def test_without_asyncio_only_what_is_harmless_is_repeated(serve: Serve) -> None:
    bodies: list[Any] = []
    responses = [problem("rate_limited", True, retry_after_ms=1), web.json_response({"seq": 7}), problem("forbidden")]

    async def dying(request: web.Request) -> web.Response:
        bodies.append(await request.json())
        assert request.transport is not None
        request.transport.abort()
        return web.Response()

    async def working(request: web.Request) -> web.Response:
        bodies.append(await request.json())
        return responses.pop(0)

    urls = [serve(dying), serve(working)]
    with SyncMadang(urls, key="k") as chat:
        assert chat.server_send("r", text="paid")["seq"] == 7
    assert bodies == [{"text": "paid", "cid": bodies[0]["cid"]}] * 3
    with SyncMadang(urls, key="k") as chat, pytest.raises(MadangError, match="no_response"):
        chat.server_room(title="without a key")
    with pytest.raises(MadangError, match="forbidden"):
        SyncMadang.log_in(urls[1], user="u", password="p")
    assert bodies[3:] == [{"title": "without a key"}, {"user": "u", "password": "p"}]
    with SyncMadang(urls, key="from a file\n") as chat, pytest.raises(ValueError, match="line break"):
        chat.me()


def test_without_asyncio_no_plain_word_leaves_for_a_secret_room(serve: Serve) -> None:
    async def node(_: web.Request) -> web.Response:
        return web.json_response({"room": "r", "secret": True})

    with SyncMadang(serve(node), token="t", text_bytes_max=40) as chat:
        chat.room("r")
        with pytest.raises(MadangError, match="secret_room"):
            chat.send("r", text="1234")
        with pytest.raises(MadangError, match="secret_room"):
            chat.upload("r", b"1234", name="pin.txt")
        with pytest.raises(MadangError, match="secret_room"):
            chat.stream("r", ["1234"])


def test_a_text_that_blocks_is_sent_meanwhile_and_can_fail_or_be_stopped(serve: Serve) -> None:
    appended, ends = threading.Event(), []

    async def node(request: web.Request) -> web.Response:
        if request.path.endswith("/finish"):
            ends.append((await request.json()).get("failed", False))
        elif "offset" in await request.json():
            appended.set()
        return web.json_response({"seq": 1, "dup": False, "stop_asked": "/stop/" in request.path})

    def failing() -> Iterator[str]:
        yield "begun"
        assert appended.wait(20) and threading.current_thread() is threading.main_thread()
        raise SystemExit

    def endless() -> Iterator[str]:
        yield "begun"
        while True:
            yield ""

    with SyncMadang(serve(node), token="t", text_bytes_max=40) as chat:
        with pytest.raises(SystemExit):
            chat.stream("r", failing())
        assert chat.stream("stop", texts := endless()).stopped
    assert (ends, next(texts, "closed")) == ([True, False], "closed")


def test_a_proxy_is_given_or_taken_from_the_environment(serve: Serve, monkeypatch: pytest.MonkeyPatch) -> None:
    async def proxy(request: web.Request) -> web.Response:
        assert request.headers["proxy-authorization"] == "Basic dTpw"
        return web.json_response({"user": "proxy"}, status=418 if request.path == "/v1/ws" else 200)

    url, address = serve(echo), serve(proxy).replace("//", "//u:p@")

    def through(**options: Any) -> tuple[str, str]:
        with SyncMadang(url, key="k", **options) as chat:
            return chat.me()["user"], asyncio.run(Madang(url, key="k", **options).me())["user"]

    async def listen() -> None:
        await anext(Madang(url, token="t", proxy=address).events())

    assert through(proxy=address) == ("proxy", "proxy")
    with pytest.raises(MadangError, match="status 418"):
        asyncio.run(listen())
    monkeypatch.setenv("http_proxy", address)
    monkeypatch.setenv("no_proxy", "")
    assert [through(), through(proxy=True), through(proxy=False)] == [("proxy", ""), ("proxy", "proxy"), ("", "")]
    monkeypatch.setenv("no_proxy", "127.0.0.1")
    assert through(proxy=True) == ("", "")
