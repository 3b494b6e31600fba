"""Keeps plain words for a secret room in the process. The server would refuse them, but only after it has seen them."""

from .errors import MadangError

WITH_WORDS = frozenset({"send", "server_send", "edit", "react", "append", "finish", "upload"})
SECRET_EVENTS = ("commit", "devices", "secret_change")
SHOWING_ROOMS = ("room", "rooms", "invitations", "room_added", "event", "events")


class PlainWords:
    def __init__(self) -> None:
        self._secret_rooms: set[str] = set()

    def learn(self, body: object) -> None:
        """Remembers the secret rooms in a response or a push, whatever the server says of them later."""
        if isinstance(body, list):
            for each in body:
                self.learn(each)
        elif isinstance(body, dict):
            is_secret = body.get("secret") is True or body.get("kind") in SECRET_EVENTS
            if is_secret and isinstance(room := body.get("room"), str):
                self._secret_rooms.add(room)
            for name in SHOWING_ROOMS:
                self.learn(body.get(name))

    def check(self, operation: str, room: object) -> None:
        if operation in WITH_WORDS and str(room) in self._secret_rooms:
            raise MadangError(
                "secret_room", f"this room is secret, and `{operation}` does not encrypt: use a plain room"
            )
