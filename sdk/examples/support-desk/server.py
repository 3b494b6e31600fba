"""The desk's server and its assistant. A ticket is a room with a `status`: assistant, waiting, agent or closed."""

import asyncio
import os
import time
from collections.abc import AsyncIterator
from contextlib import suppress

import jwt
from aiohttp import web

from madang import Madang, MadangError
from madang.api import Button, EventMessage, EventPressed, Room

NODES, SECRET = os.environ["DESK_NODES"].split(), os.environ["DESK_SECRET"]
AGENTS, BOT = {"haru"}, "assistant"
PERSON: Button = {"id": "person", "label": "Talk to a person", "once": True}
desk = Madang(NODES, key=os.environ["DESK_KEY"])


async def login(name: str) -> dict[str, object]:
    """Put your own login here: this one believes any name."""
    user, now = (await desk.server_user(subject=name, user=name))["user"], int(time.time())
    claims = {"iss": "https://desk.example", "aud": "madang", "sub": name, "iat": now, "exp": now + 900, "user": user}
    return {"user": user, "token": jwt.encode(claims, SECRET), "agent": name in AGENTS, "nodes": NODES}


async def model(question: str) -> AsyncIterator[str]:
    """Put your own model here."""
    for word in f"You asked: “{question}” Most parcels arrive within three days. Does that help?".split():
        yield await asyncio.sleep(0.15, f"{word} ")


async def answer(message: EventMessage) -> AsyncIterator[str] | None:
    return model(message["text"]) if await status(message["room"]) == "assistant" else None


async def hand_over(press: EventPressed) -> None:
    if await status(press["room"]) == "assistant":
        await move(press["room"], "waiting", "An agent will be with you soon.")


async def status(room: str) -> object:
    return (await desk.room(room))["custom"]["status"]


async def move(room: str, status: str, text: str) -> Room:
    await desk.server_send(room, text=text)
    return await desk.server_set_room(room, custom={"status": status})


async def act(action: str, body: dict[str, str], token: str) -> object:
    if action == "login":
        return await login(body["name"])
    claims = jwt.decode(token, SECRET, ["HS256"], audience="madang")
    user = claims["user"]
    if action == "open":
        key, text = f"{user}/{body['id']}", body["text"]
        ticket = await desk.server_room(key=key, title=text[:60], members=[user, BOT], custom={"status": "assistant"})
        await desk.as_user(user).send(ticket["room"], cid="question", text=text)
        return ticket
    if claims["sub"] not in AGENTS or action not in ("queue", "take", "close"):
        raise web.HTTPForbidden()
    if action == "queue":
        return (await desk.server_rooms(field="status", value="waiting"))["rooms"]
    if action == "take":
        await desk.server_add_member(body["room"], user, notify=True)
        return await move(body["room"], "agent", f"{user} has joined.")
    await move(body["room"], "closed", "This ticket is closed.")
    for event in (await desk.history(body["room"], limit=200))["events"]:
        if event["kind"] == "message":
            print(f"{event['user']}: {event['text']}")
    return await desk.archive(body["room"])


async def api(request: web.Request) -> web.Response:
    try:
        result = await act(request.match_info["action"], await request.json(), request.headers["token"])
        return web.json_response(result)
    except (MadangError, jwt.InvalidTokenError, KeyError) as error:
        return web.Response(status=400, text=str(error))


async def page(_: web.Request) -> web.FileResponse:
    return web.FileResponse("index.html")


async def main() -> None:
    async with desk:
        if all(bot["user"] != BOT for bot in (await desk.bots())["bots"]):
            await desk.create_bot(bot=BOT)
        for old in (await desk.bot_tokens(BOT))["tokens"]:
            await desk.revoke_bot_token(BOT, old["session"])
        token = (await desk.create_bot_token(BOT, scopes=["read", "send"]))["token"]
        async with Madang(NODES, token=token) as bot, asyncio.TaskGroup() as tasks:
            tasks.create_task(bot.answer(answer, on_press=hand_over, buttons=[PERSON]))
            await bot.online.wait()
            app = web.Application()
            app.add_routes([web.get("/", page), web.post("/api/{action}", api), web.static("/dist", "dist")])
            await (runner := web.AppRunner(app)).setup()
            await (site := web.TCPSite(runner, "127.0.0.1", int(os.environ["DESK_PORT"]))).start()
            print(f"The desk is open: {site.name}/?minji for a customer, {site.name}/?haru for the agent")


with suppress(KeyboardInterrupt):
    asyncio.run(main())
