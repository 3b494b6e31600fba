"""A shop opens a room for an order, for its buyer and its seller. To run it again changes nothing.

openapi-python-client generate --url http://127.0.0.1:7300/v1/openapi.json --meta none
export MADANG_KEY=$(madang key create shop --scopes users,rooms,send)
python shop.py 7 minji jun http://127.0.0.1:7300 [more nodes]
"""

import os
import sys
import time

import httpx
from madang_client import AuthenticatedClient, models
from madang_client.api.server_keys import server_room, server_send, server_user

order, buyer, seller, *urls = sys.argv[1:]
nodes = [AuthenticatedClient(url, os.environ["MADANG_KEY"], timeout=httpx.Timeout(10)) for url in urls]


def call(operation, *path, body):
    """Asks one node after the other. An answer may get lost, so each request here is one that can be repeated."""
    for _ in range(60):
        try:
            answer = operation.sync(*path, client=nodes[0], body=body)
        except httpx.TransportError:
            answer = None
        if isinstance(answer, models.Problem):
            if not answer.temporary:
                sys.exit(f"{answer.title}: {answer.detail}")
        elif answer is not None:
            return answer
        nodes.append(nodes.pop(0))
        time.sleep(0.5)
    sys.exit("no node answers")


def user_of(customer):
    """The user to whom the shop's tokens with this `sub` lead."""
    fields = {"subject": customer, "user": customer, "name": customer.title()}
    return call(server_user, body=models.ServerUserBody.from_dict(fields)).user


# The key makes it one room, however often and wherever it is asked for.
fields = {
    "key": f"order-{order}",
    "title": f"Order {order}",
    "members": [user_of(buyer), user_of(seller)],
    "custom": {"order": order},
}
room = call(server_room, body=models.ServerRoomBody.from_dict(fields)).room

# The cid makes it one message. Without a user it is from the system.
fields = {"cid": "paid", "text": f"Order {order} is paid.", "custom": {"status": "paid"}}
call(server_send, room, body=models.ServerSendBody.from_dict(fields))
print(room)
