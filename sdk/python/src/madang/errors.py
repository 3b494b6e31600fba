"""The one error of this package."""

from collections.abc import Mapping
from typing import Any, Self


class MadangError(Exception):
    """A refusal of the server, or a failure to reach it.

    `name` is one of the protocol's errors or close codes, or one of these:

    - `unreachable`: no node accepted a connection, so nothing was done.
    - `no_response`: the request may or may not have taken effect.
    - `bad_response`: what responded is not a madang node.
    - `bad_signature`: a webhook's request is not authentic.
    """

    def __init__(
        self,
        name: str,
        message: str,
        temporary: bool = False,
        retry_after_ms: int | None = None,
        length: int | None = None,
    ) -> None:
        super().__init__(name, message)
        self.name = name
        self.message = message
        self.temporary = temporary
        self.retry_after_ms = retry_after_ms
        self.length = length

    def __str__(self) -> str:
        return f"{self.name}: {self.message}"

    @classmethod
    def of(cls, error: Mapping[str, Any]) -> Self:
        """Reads an error of HTTP or of WebSocket."""
        name, message = (error["title"], error["detail"]) if "title" in error else (error["name"], error["message"])
        return cls(name, message, error["temporary"], error.get("retry_after_ms"), error.get("length"))
