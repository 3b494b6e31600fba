"""The client of madang for servers and bots. Begin with `Madang` or `SyncMadang`; types are in `madang.api`."""

from .api import __version__
from .assistant import Assistant
from .client import Madang
from .errors import MadangError
from .events import Position
from .stream import Ending, Streamed
from .sync_client import SyncMadang
from .watching import Crowd
from .webhooks import WebhookPost, verify_post, verify_webhook

__all__ = [
    "Assistant",
    "Crowd",
    "Ending",
    "Madang",
    "MadangError",
    "Position",
    "Streamed",
    "SyncMadang",
    "WebhookPost",
    "__version__",
    "verify_post",
    "verify_webhook",
]
