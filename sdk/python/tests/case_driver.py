"""The driver through which this SDK runs sdk/client-cases.json. See docs/guides/write-a-client.md."""

import asyncio
import json
import sys
from dataclasses import asdict
from pathlib import Path

from madang import Madang, MadangError, Position


def say(**line: object) -> None:
    print(json.dumps(line), flush=True)


async def listen(client: Madang, file: Path, position: Position) -> None:
    def save(position: Position) -> None:
        new = file.with_suffix(".new")
        new.write_text(json.dumps(asdict(position)))
        new.replace(file)

    try:
        async for event in client.events(position, save=save):
            say(event=event)
    except MadangError:
        say(stopped=True)


async def serve(url: str, token: str, file: Path, position: Position) -> None:
    async with Madang(url, token=token) as client, asyncio.TaskGroup() as tasks:
        listener = tasks.create_task(listen(client, file, position))
        await client.online.wait()
        say(ready=True)
        while line := await asyncio.to_thread(sys.stdin.readline):
            send = json.loads(line)["send"]
            try:
                await client.send(send["room"], text=send["text"])
                say(sent=send)
            except MadangError as error:
                say(failed=send | {"error": error.name})
        listener.cancel()


start = json.loads(sys.stdin.readline())["start"]
saved = Path(start["folder"], "position.json")
begin = Position(**json.loads(saved.read_text())) if saved.exists() else Position()
asyncio.run(serve(start["url"], start["token"], saved, begin))
