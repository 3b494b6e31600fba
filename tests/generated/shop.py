"""Opens a room for an order, and prints its id: shop.py ORDER BUYER SELLER URL…. To run it again changes nothing."""

import asyncio
import os
import sys

from madang import Madang


async def main(order: str, buyer: str, seller: str, *urls: str) -> None:
    async with Madang(urls, key=os.environ["MADANG_KEY"]) as chat:
        users = [(await chat.server_user(subject=name, user=name))["user"] for name in (buyer, seller)]
        room = await chat.server_room(key=f"order-{order}", title=order, members=users, custom={"order": order})
        await chat.server_send(room["room"], cid="paid", text=f"Order {order} is paid.", custom={"status": "paid"})
        print(room["room"])


asyncio.run(main(*sys.argv[1:]))
