"""The HTTP requests of both clients. Nothing here sends one."""

import json
import uuid
from collections.abc import Mapping
from typing import Any, NamedTuple
from urllib.parse import quote, urlencode

from .api import REPEATABLE, REPEATABLE_WITH
from .errors import MadangError
from .plain_words import PlainWords


class Request(NamedTuple):
    method: str
    target: str
    """A path with its query, already encoded."""
    repeatable: bool
    body: bytes | None = None
    content_type: str = "application/json"
    ordered_in: str | None = None
    """The room, if this writes to its log with a `cid`."""
    droppable: bool = False
    """Nobody wants it later, so `overloaded` ends it without an error."""


def of_operation(words: PlainWords, operation: str, method: str, path: str, arguments: Mapping[str, Any]) -> Request:
    fields = {name.removesuffix("_"): value for name, value in arguments.items() if value is not None}
    fields.pop("self", None)
    words.check(operation, fields.get("room"))
    if "cid" in arguments:
        fields.setdefault("cid", uuid.uuid4().hex)
    repeatable = operation in REPEATABLE or REPEATABLE_WITH.get(operation) in fields
    room = fields.get("room") if "cid" in fields else None
    target = "/".join(_segment(fields.pop(part[1:-1], "")) if "{" in part else part for part in path.split("/"))
    if method not in ("GET", "DELETE"):
        body = _json(fields).encode(errors="replace")
        return Request(method, target, repeatable, body, ordered_in=room, droppable=operation == "typing")
    if fields:
        query = {name: value if isinstance(value, str) else _json(value) for name, value in fields.items()}
        target += f"?{urlencode(query, quote_via=quote)}"
    return Request(method, target, repeatable)


def of_login(**fields: str | None) -> Request:
    return of_operation(PlainWords(), "login", "POST", "/v1/login", fields)


def of_upload(words: PlainWords, room: str, content: bytes, name: str) -> Request:
    """A repeat leaves at most a file that no message refers to."""
    # An encrypted file has this name.
    if name != "secret":
        words.check("upload", room)
    target = f"/v1/rooms/{_segment(room)}/files?{urlencode({'name': name}, quote_via=quote)}"
    return Request("POST", target, repeatable=True, body=content, content_type="application/octet-stream")


def of_download(room: str, file: str) -> Request:
    return Request("GET", f"/v1/rooms/{_segment(room)}/files/{_segment(file)}", repeatable=True)


def _json(value: object) -> str:
    return json.dumps(value, ensure_ascii=False, separators=(",", ":"))


def _segment(value: object) -> str:
    """With one of these values the path would lead to another operation."""
    if value in ("", ".", ".."):
        raise MadangError("bad_request", f"{value!r} is not an id")
    return quote(str(value), safe="")
