"""An SMTP server on a free loopback port. It prints that port, and then each mail as one line of JSON.

`smtp.py CERTIFICATE KEY` demands STARTTLS and a login. With a third argument it begins with TLS.
Without arguments it offers no encryption.
If there is a file `reply`, the next mail gets its text as the reply, and the file is deleted.
"""

import asyncio
import json
import ssl
import sys
from email import message_from_bytes, policy
from pathlib import Path
from typing import Any

from aiosmtpd.smtp import SMTP, AuthResult, Envelope, LoginPassword, Session

LOGIN = LoginPassword(b"chat", b"a secret of the chat")


def refusal() -> str | None:
    file = Path("reply")
    if not file.exists():
        return None
    reply = file.read_text()
    file.unlink()
    return reply


class Printer:
    async def handle_DATA(self, _server: SMTP, session: Session, envelope: Envelope) -> str:
        if reply := refusal():
            return reply
        message = message_from_bytes(envelope.original_content or b"", policy=policy.default)
        mail = {
            "encrypted": session.ssl is not None,
            "authenticated": bool(session.authenticated),
            "to": envelope.rcpt_tos,
            "headers": [[name, str(value)] for name, value in message.items()],
            "text": message.get_content(),
        }
        print(json.dumps(mail), flush=True)
        return "250 OK"


def authenticate(_server: SMTP, _session: Session, _envelope: Envelope, _mechanism: str, login: Any) -> AuthResult:
    return AuthResult(success=login == LOGIN, handled=False)


async def serve(files: list[str]) -> None:
    options: dict[str, Any] = {}
    context = None
    if files:
        context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
        context.load_cert_chain(files[0], files[1])
        options = dict(tls_context=context, require_starttls=True, auth_required=True, authenticator=authenticate)
    at_once = context if files[2:] else None
    if at_once:
        options = {}
    loop = asyncio.get_running_loop()
    server = await loop.create_server(
        lambda: SMTP(Printer(), hostname="localhost", **options), "127.0.0.1", 0, ssl=at_once
    )
    print(server.sockets[0].getsockname()[1], flush=True)
    await server.serve_forever()


asyncio.run(serve(sys.argv[1:]))
