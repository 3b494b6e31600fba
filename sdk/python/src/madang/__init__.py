"""The client of madang for servers and bots. Begin with `Madang`; the types of responses are in `madang.api`."""

from .client import Madang
from .errors import MadangError
from .events import Position
from .stream import Ending, Streamed
from .webhooks import verify_webhook

__all__ = ["Ending", "Madang", "MadangError", "Position", "Streamed", "verify_webhook"]
