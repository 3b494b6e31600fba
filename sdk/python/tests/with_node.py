"""Against the closed node that tests/generated/python.test.mjs starts, with a key that has all scopes."""

import asyncio
import json
import os
import time
import uuid
from collections.abc import AsyncIterator, Callable
from contextlib import AsyncExitStack, aclosing, asynccontextmanager
from dataclasses import asdict
from typing import Any

import jwt
import pytest
from aiohttp import web
from fake_node import parts, serving

from madang import Crowd, Madang, MadangError, Position, SyncMadang, verify_webhook
from madang.api import Event, EventMessage, EventPressed, RoomEventsPostData

pytestmark = pytest.mark.anyio

URL = os.environ["TEST_URL"]
LIMIT_S = 20


class Ticket:
    """A room with a customer and two bots."""

    server: Madang
    customer: Madang
    bots: list[Madang]
    names: list[str]
    key: str
    room: str

    async def messages(self, are_there: Callable[[list[EventMessage]], object]) -> list[EventMessage]:
        """Waits for the bots' messages."""
        async with asyncio.timeout(LIMIT_S):
            while True:
                events = (await self.server.history(self.room, limit=200))["events"]
                messages = [each for each in events if each["kind"] == "message" and each.get("bot")]
                if are_there(messages):
                    return messages
                await asyncio.sleep(0.05)


def ended(count: int) -> Callable[[list[EventMessage]], bool]:
    return lambda messages: sum(each.get("live") != "writing" for each in messages) >= count


def token_of(subject: str) -> str:
    """For what only the user can do, and no key."""
    now = int(time.time())
    claims = {"iss": "https://shop.example", "aud": "chat", "sub": subject, "iat": now, "exp": now + 600}
    return jwt.encode(claims, jwt.Key.load(os.environ["TEST_SECRET"], "HS256"))


@pytest.fixture
async def ticket() -> AsyncIterator[Ticket]:
    ticket = Ticket()
    ticket.key = key = uuid.uuid4().hex[:12]
    async with AsyncExitStack() as stack:
        server = ticket.server = await stack.enter_async_context(Madang(URL, key=os.environ["TEST_KEY"]))
        ticket.names, ticket.bots = [(await server.server_user(subject=key))["user"], f"a{key}", f"b{key}"], []
        ticket.customer = server.as_user(ticket.names[0])
        for name in ticket.names[1:]:
            await server.create_bot(bot=name)
            token = (await server.create_bot_token(name, scopes=["read", "send"]))["token"]
            ticket.bots.append(await stack.enter_async_context(Madang(URL, token=token)))
        ticket.room = (await server.server_room(key=key, title="t", members=ticket.names, custom={"id": key}))["room"]
        # A room enters the lists of its members a moment after they have entered it.
        async with asyncio.timeout(LIMIT_S):
            while not all([(await bot.rooms())["rooms"] for bot in ticket.bots]):
                await asyncio.sleep(0.02)
        yield ticket


@asynccontextmanager
async def running(bot: Madang, task: asyncio.Task[None]) -> AsyncIterator[None]:
    try:
        await asyncio.wait_for(bot.online.wait(), LIMIT_S)
        yield
        assert not task.done()
    finally:
        task.cancel()
        await asyncio.wait([task])


async def test_a_key_acts_as_a_user_and_as_the_owner(ticket: Ticket) -> None:
    server, room = ticket.server, ticket.room
    file = (await ticket.customer.upload(room, b"receipt", name="영수증 1.txt"))["file"]
    await ticket.customer.send(room, text="here", content={"type": "file", "file": file})
    last = (await server.history(room, limit=1))["events"][0]
    assert (last["user"], await server.download(room, file)) == (ticket.names[0], b"receipt")
    pages = server.pages(server.members, room, limit=1)
    assert {each["user"] async for page in pages for each in page["members"]} == set(ticket.names)
    other = (await server.server_room(title="t", custom={"id": ticket.key}))["room"]
    found = server.pages(server.server_rooms, field="id", value=ticket.key, limit=1)
    assert {each["room"] async for page in found for each in page["rooms"]} == {room, other}
    for _ in range(2):
        await server.archive(room)
    with pytest.raises(MadangError, match="archived"):
        await ticket.customer.send(room, text="late")
    with pytest.raises(MadangError, match="no events"):
        await anext(server.events())


async def test_each_list_of_the_openapi_document_is_paged_by_both_clients() -> None:
    asked: list[dict[str, str]] = []

    async def node(request: web.Request) -> web.Response:
        asked.append(dict(request.query))
        return web.json_response(responses.pop(0))

    async with serving(node) as url, Madang(url, key="k") as chat:
        with SyncMadang(url, key="k") as sync:
            for case in json.loads(os.environ["TEST_PAGING"]):
                name, fields, responses = case["operation"], case["path"] | case["requests"][0], case["pages"] * 2
                assert [page async for page in chat.pages(getattr(chat, name), **fields)] == case["pages"], name
                assert await asyncio.to_thread(list, sync.pages(getattr(sync, name), **fields)) == case["pages"], name
                expected = [{field: str(value).lower() for field, value in each.items()} for each in case["requests"]]
                assert asked == expected * 2, name
                asked.clear()
        responses = [{"commands": [], "more": True}]
        with pytest.raises(TypeError, match="commands cannot be read in pages"):
            await anext(chat.pages(chat.commands, "r"))


def test_a_server_without_asyncio_writes_a_ticket_and_reads_all_of_it() -> None:
    with SyncMadang(URL, key=os.environ["TEST_KEY"]) as chat:
        user = chat.server_user(subject=uuid.uuid4().hex)["user"]
        room, customer = chat.server_room(title="t", members=[user])["room"], chat.as_user(user)
        file = customer.upload(room, b"receipt", name="영수증 1.txt")["file"]
        root = customer.send(room, text="0", content={"type": "file", "file": file})["seq"]
        assert chat.download(room, file) == b"receipt"
        for text in "1234":
            chat.server_send(room, text=text, thread=root)
        assert customer.stream(room, ["5", "", "6"], thread=root).text == "56"

        def texts(call: Any, *path: object, **start: int) -> str:
            pages = chat.pages(call, *path, limit=1, **start)
            return " ".join(each["text"] for page in pages for each in page["events"] if each["kind"] == "message")

        assert texts(chat.history, room, after=0) == texts(chat.history, room, from_ms=0) == "0 1 2 3 4 56"
        assert texts(chat.history, room) == "56 4 3 2 1 0"
        assert texts(chat.thread, room, root, after=0) == "1 2 3 4 56"
        assert texts(chat.thread, room, root) == "56 4 3 2 1"


@pytest.mark.parametrize("count", [2, 25], ids=["events", "head"])
async def test_events_go_on_from_a_stored_position(ticket: Ticket, count: int) -> None:
    bot, position = ticket.bots[0], Position()
    async with asyncio.timeout(LIMIT_S):
        async with aclosing(bot.events(position)) as events:
            first: asyncio.Future[Event] = asyncio.ensure_future(anext(events))
            await bot.online.wait()
            seqs = [(await ticket.customer.send(ticket.room, text="heard, but not handled"))["seq"]]
            await first
        seqs += [(await ticket.customer.send(ticket.room, text="x" * 16_000))["seq"] for _ in range(count)]
        heard = []
        async with aclosing(bot.events(Position(**asdict(position)))) as events:
            while seqs[-1] not in heard:
                heard.append((await anext(events))["seq"])
    assert [seq for seq in heard if seq >= seqs[0]] == seqs


async def test_a_guest_watches_a_room_of_a_key_and_hears_its_own_signals(ticket: Ticket) -> None:
    server = ticket.server
    room = (await server.server_room(title="Stream", open=True))["room"]
    await server.set_room(room, features={"preview": True}, signals=["heart"])
    first = (await server.server_send(room, text="first"))["seq"]
    await server.server_send(room, text="second")
    link = await server.create_watch_link(room, signals=True)
    texts: list[str] = []
    hearts: asyncio.Future[int] = asyncio.Future()

    def on_crowd(crowd: Crowd) -> None:
        if crowd["signals"]:
            hearts.set_result(crowd["signals"]["heart"])

    async def watch() -> None:
        async for event in guest.watch(room, after=first, on_crowd=on_crowd):
            if event["kind"] == "message":
                texts.append(event["text"])
            if texts == ["second"]:
                await server.server_send(room, text="third")
                await guest.signal(room, kind="heart", count=3)

    async with asyncio.timeout(LIMIT_S), Madang(URL, token=link["code"]) as guest:
        watching = asyncio.create_task(watch())
        assert await hearts == 3
        await server.revoke_link(room, link["link"])
        with pytest.raises(MadangError, match="ended the watch: closed"):
            await watching
    assert texts == ["second", "third"]


async def test_a_long_text_goes_on_and_its_end_has_the_options(ticket: Ticket) -> None:
    text = "안녕 마당 " * 2500
    asked = (await ticket.customer.send(ticket.room, text="?"))["seq"]
    written = await ticket.bots[0].stream(
        ticket.room,
        parts(*text),
        reply=asked,
        thread=asked,
        mentions={"users": ticket.names[:1]},
        custom={"step": "begun"},
        buttons=[{"id": "more", "label": "More"}],
        at_end=lambda: {"custom": {"step": "done"}},
    )
    first, second, last = await ticket.messages(ended(3))
    assert first["text"] + second["text"] + last["text"] == written.text == text
    assert (first["custom"], last["custom"], last["thread"]) == ({"step": "begun"}, {"step": "done"}, asked)
    assert ("buttons" in first, "buttons" in last, "mentions" in first) == (False, True, True)


async def test_a_key_streams_as_the_system_and_as_a_user(ticket: Ticket) -> None:
    for writer, user in [(ticket.server, "_server"), (ticket.customer, ticket.names[0])]:
        with pytest.raises(MadangError, match="too_large"):
            await writer.stream(ticket.room, parts("x" * 20_000), messages_max=1)
        [seq] = (await writer.stream(ticket.room, parts("a", "b"))).seqs
        [message] = (await ticket.server.history(ticket.room, after=seq - 1, limit=1))["events"]
        assert (message["user"], message.get("text"), message.get("live")) == (user, "ab", "finished")


async def test_a_client_goes_on_to_the_next_node_and_takes_a_given_limit(ticket: Ticket) -> None:
    async def proxy(_: web.Request) -> web.Response:
        return web.Response(status=502)

    key = os.environ["TEST_KEY"]
    async with serving(proxy) as down, Madang([down, URL], key=key, patience_s=5, text_bytes_max=10) as chat:
        assert len((await chat.stream(ticket.room, parts("x" * 15))).seqs) == 2


async def test_assistants_answer_only_people_and_outlive_a_failure(ticket: Ticket) -> None:
    async def model(message: EventMessage) -> AsyncIterator[str]:
        yield message["text"]
        if message["text"] == "fail":
            raise LookupError

    one, other = ticket.bots
    async with (
        running(one, asyncio.create_task(one.answer(model, at_once_max=1))),
        running(other, asyncio.create_task(other.answer(model, at_once_max=1))),
    ):
        await ticket.server.server_send(ticket.room, text="from the system")
        await ticket.customer.send(ticket.room, text="fail")
        await ticket.messages(ended(2))
        await ticket.customer.stream(ticket.room, parts("li", "ve"))
        messages = await ticket.messages(ended(4))
    assert [(each["text"], each["live"]) for each in messages] == [("fail", "failed")] * 2 + [("live", "finished")] * 2


async def test_the_asker_stops_an_answer_and_presses_its_button(ticket: Ticket) -> None:
    async def model(_: EventMessage) -> AsyncIterator[str]:
        while True:
            yield "on "
            await asyncio.sleep(0.02)

    bot, presses = ticket.bots[0], asyncio.Queue[EventPressed]()
    answering = bot.answer(model, on_press=presses.put, buttons=[{"id": "more", "label": "More"}])
    async with running(bot, asyncio.create_task(answering)), asyncio.timeout(LIMIT_S):
        await ticket.customer.send(ticket.room, text="?")
        [message] = await ticket.messages(len)
        await ticket.customer.ask_to_stop(ticket.room, message["seq"])
        assert (await ticket.messages(ended(1)))[0]["live"] == "stopped"
        with pytest.raises(MadangError, match="forbidden"):
            await ticket.customer.press(ticket.room, message["seq"], button="more")
        async with Madang(URL, token=token_of(ticket.key)) as customer:
            await customer.press(ticket.room, message["seq"], button="more")
        assert (await presses.get())["button"] == "more"


async def test_the_request_of_a_webhook_is_verified(ticket: Ticket) -> None:
    posts = asyncio.Queue[RoomEventsPostData]()

    async def receive(request: web.Request) -> web.Response:
        await posts.put(verify_webhook(hook["secret"], await request.read(), request.headers))
        return web.Response()

    async with serving(receive) as url, asyncio.timeout(LIMIT_S):
        hook = await ticket.server.set_my_webhook(url=url)
        await ticket.customer.send(ticket.room, text="안녕")
        while (post := await posts.get())["events"][-1].get("text") != "안녕":
            pass
        await ticket.server.delete_my_webhook()
    assert post["room_key"] == ticket.key
