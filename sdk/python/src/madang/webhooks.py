"""Checks the requests of outgoing webhooks."""

from collections.abc import Mapping
from typing import cast

from standardwebhooks.webhooks import Webhook, WebhookVerificationError

from .api import ReportPost, RoomEventsPost, RoomEventsPostData, RoomUnreadPost
from .errors import MadangError

WebhookPost = RoomEventsPost | RoomUnreadPost | ReportPost


def verify_post(secret: str, body: bytes, headers: Mapping[str, str]) -> WebhookPost:
    """Returns the `type` and the `data` of a request. `body` is exactly what was received.

    Raises `bad_signature` if the request was not signed with `secret` within the last five minutes.
    """
    try:
        post: WebhookPost = Webhook(secret).verify(body, dict(headers))
    except WebhookVerificationError as error:
        raise MadangError("bad_signature", str(error)) from error
    return post


def verify_webhook(secret: str, body: bytes, headers: Mapping[str, str]) -> RoomEventsPostData:
    """The `data` of `verify_post`, for a webhook that gets only the events of rooms."""
    return cast(RoomEventsPostData, verify_post(secret, body, headers)["data"])
