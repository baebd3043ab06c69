"""An ASGI application whose workers each register the server, and put their process id."""

import os

from store_client import aio


async def application(scope, receive, send):
    await receive()
    async with aio.Client() as client, client.register("s", "127.0.0.1", 80, ttl=900):
        await client.put(f"workers/{os.getpid()}", "", lease=(await client.lease(900)).id)
        await send({"type": "lifespan.startup.complete"})
        await receive()
    await send({"type": "lifespan.shutdown.complete"})
