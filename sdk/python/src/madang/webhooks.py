"""Checks the requests of outgoing webhooks."""

from collections.abc import Mapping

from standardwebhooks.webhooks import Webhook, WebhookVerificationError

from .api import RoomEventsPost, RoomEventsPostData
from .errors import MadangError


def verify_webhook(secret: str, body: bytes, headers: Mapping[str, str]) -> RoomEventsPostData:
    """Returns the room and its events. `body` is exactly what was received.

    Raises `bad_signature` if the request was not signed with `secret` within the last five minutes.
    """
    try:
        post: RoomEventsPost = Webhook(secret).verify(body, dict(headers))
    except WebhookVerificationError as error:
        raise MadangError("bad_signature", str(error)) from error
    return post["data"]
