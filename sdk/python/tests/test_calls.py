import asyncio
from datetime import UTC, datetime, timedelta
from typing import Any

import pytest
from aiohttp import SocketTimeoutError, web
from fake_node import connected, parts, problem, push, serving
from standardwebhooks.webhooks import Webhook

from madang import Madang, MadangError, verify_webhook
from madang.transport import Transport

pytestmark = pytest.mark.anyio


async def test_fields_go_to_path_query_body_and_header() -> None:
    seen: list[Any] = []

    async def node(request: web.Request) -> web.Response:
        seen.append((request.method, request.raw_path, request.headers.get("madang-user"), await request.text()))
        return web.json_response({})

    async with serving(node) as url, Madang(url + "/", key="k") as chat:
        await chat.as_user("minji").send("a/b", text="안녕", cid="c")
        await chat.search(text="a b&c", from_="jun")
        with pytest.raises(MadangError, match="not an id"):
            await chat.room("")
    assert seen == [
        ("POST", "/v1/rooms/a%2Fb/messages", "minji", '{"text":"안녕","cid":"c"}'),
        ("GET", "/v1/search?from=jun&text=a%20b%26c", None, ""),
    ]


@pytest.mark.parametrize("room", ["listed", "pushed"])
async def test_no_plain_word_leaves_for_a_room_that_is_known_as_secret(room: str) -> None:
    written: list[str] = []

    async def node(request: web.Request) -> web.StreamResponse:
        if request.path == "/v1/ws":
            return (await push(request, connected(), {"room_added": {"room": "pushed", "secret": True}}, code=3502))[0]
        if request.method != "GET":
            written.append(request.path)
        return web.json_response({"rooms": [{"room": "plain"}, {"room": "listed", "secret": True}]})

    async with serving(node) as url, Madang(url, token="t") as chat:
        await chat.rooms()
        with pytest.raises(MadangError, match="revoked"):
            await anext(chat.events())
        for call in (
            chat.send(room, text="1234"),
            chat.edit(room, 1, text="1234"),
            chat.react(room, 1, emoji="1234"),
            chat.upload(room, b"1234", name="pin.txt"),
            chat.stream(room, parts("1234")),
        ):
            with pytest.raises(MadangError, match="secret_room"):
                await call
        await chat.send("plain", text="hello")
    assert written == ["/v1/rooms/plain/messages"]


async def test_a_lost_response_is_repeated_on_the_next_node_only_if_that_is_harmless() -> None:
    bodies: list[Any] = []

    async def dying(request: web.Request) -> web.Response:
        bodies.append(await request.json())
        assert request.transport is not None
        request.transport.abort()
        return web.Response()

    async def working(request: web.Request) -> web.Response:
        bodies.append(await request.json())
        return web.json_response({"seq": 7})

    async with serving(dying) as first, serving(working) as second:
        async with Madang([first, second], key="k") as chat:
            assert (await chat.server_send("r", text="paid"))["seq"] == 7
        assert bodies[0] == bodies[1] and bodies[0]["cid"]
        async with Madang([first, second], key="k") as chat:
            with pytest.raises(MadangError, match="no_response"):
                await chat.server_room(title="without a key")
        assert len(bodies) == 3


async def test_what_was_not_done_is_repeated_while_patience_lasts() -> None:
    responses = [problem("rate_limited", True, retry_after_ms=5), web.json_response({"room": "r"})]
    responses += [problem("rate_limited", True, retry_after_ms=60_000), web.Response(status=404, text="<html>")]

    async def node(_: web.Request) -> web.Response:
        return responses.pop(0)

    async with serving(node) as gone:
        pass
    async with serving(node) as url, Madang([gone, url], key="k", patience_s=5) as chat:
        assert (await chat.server_room(title="t"))["room"] == "r"
        with pytest.raises(MadangError) as refused:
            await chat.me()
        assert (refused.value.name, refused.value.retry_after_ms) == ("rate_limited", 60_000)
        with pytest.raises(MadangError, match="bad_response"):
            await chat.me()


async def test_requests_that_wait_for_a_slow_line_are_sent_once(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("madang.transport.SILENCE_S", 0.05)
    line, cids = asyncio.Lock(), []

    async def node(request: web.Request) -> web.Response:
        cids.append((await request.json())["cid"])
        async with line:
            await asyncio.sleep(0.01)
        return web.json_response({})

    async with serving(node) as url, Madang(url, key="k") as chat:
        await asyncio.gather(*(chat.server_send("r", text="x" * 16_000) for _ in range(20)))
    assert len(cids) == 20


async def test_the_time_for_a_slow_line_leaves_the_next_node_its_turn() -> None:
    transport = Transport(["http://silent", "http://working"], "k", patience_s=0)

    async def attempt(url: str) -> str:
        if url == "http://silent":
            raise MadangError("no_response", url, temporary=True) from SocketTimeoutError()
        return url

    assert await transport.retry(attempt, repeatable=True, line_s=60) == "http://working"


def test_a_changed_old_or_unsigned_request_of_a_webhook_is_refused() -> None:
    secret, body = "whsec_c2VjcmV0c2VjcmV0", b'{"data":{"room":"r"}}'

    def signed(minutes_ago: int) -> dict[str, str]:
        at = datetime.now(UTC) - timedelta(minutes=minutes_ago)
        signature = Webhook(secret).sign("1", at, body)
        return {"Webhook-Id": "1", "Webhook-Timestamp": str(int(at.timestamp())), "Webhook-Signature": signature}

    assert verify_webhook(secret, body, signed(0))["room"] == "r"
    for content, headers in [(body + b" ", signed(0)), (body, signed(10)), (body, {})]:
        with pytest.raises(MadangError, match="bad_signature"):
            verify_webhook(secret, content, headers)


async def test_a_user_sets_up_a_demanded_factor_and_then_logs_in_with_a_code() -> None:
    seen: list[Any] = []

    async def node(request: web.Request) -> web.Response:
        fields, has_factor = await request.json(), len(seen) > 2
        seen.append((request.path, request.headers.get("authorization"), fields))
        return problem("code_required") if has_factor and "code" not in fields else web.json_response({"token": "t"})

    async with serving(node) as url:
        async with Madang(url, token=(await Madang.log_in(url, user="u", password="p"))["token"]) as chat:
            await chat.begin_second_factor(password="p")
            await chat.confirm_second_factor(code="1")
        with pytest.raises(MadangError, match="code_required"):
            await Madang.log_in(url, user="u", password="p")
        await Madang.log_in(url, user="u", password="p", code="2")
    account = {"user": "u", "password": "p"}
    assert seen == [
        ("/v1/login", None, account),
        ("/v1/me/second-factor", "Bearer t", {"password": "p"}),
        ("/v1/me/second-factor/confirm", "Bearer t", {"code": "1"}),
        ("/v1/login", None, account),
        ("/v1/login", None, account | {"code": "2"}),
    ]
