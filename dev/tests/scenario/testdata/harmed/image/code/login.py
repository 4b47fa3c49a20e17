"""An event loop passes each password to a thread."""
import asyncio

import bcrypt
from aiohttp import web

stored = bcrypt.hashpw(b"a", bcrypt.gensalt(10))


async def login(_):
    return web.Response(text=str(await asyncio.to_thread(bcrypt.checkpw, b"a", stored)))


async def health(_):
    return web.Response(text="ok")


app = web.Application()
app.add_routes([web.get("/login", login), web.get("/healthz", health)])
web.run_app(app, port=8080, access_log=None)
