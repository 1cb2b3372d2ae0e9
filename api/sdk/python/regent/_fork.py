"""HTTP clients that open their own connections after a fork.

Two processes that share a connection read each other's responses. The clients compare process ids, because some servers
fork without running Python's hooks. They stay the same objects, so that an application's settings are kept.
"""

import os
from typing import Any

import httpx

# Every waiting pop holds a connection, so a limit could keep acks and renewals from being sent. httpx examines all
# idle connections for each request, so keeping more of them would cost more than it saves.
LIMITS = httpx.Limits(max_connections=None, max_keepalive_connections=100, keepalive_expiry=30)


def _leave_inherited(client: "Client | AsyncClient") -> None:
    """Replace inherited connections without closing them, because the parent still uses them."""
    if client.pid != os.getpid():
        fresh: Any = type(client)()
        client._transport, client._mounts, client.pid = fresh._transport, fresh._mounts, fresh.pid


class Client(httpx.Client):
    def __init__(self, **settings: Any):
        super().__init__(limits=LIMITS, **settings)
        self.pid = os.getpid()

    def send(self, request: httpx.Request, **options: Any) -> httpx.Response:
        _leave_inherited(self)
        return super().send(request, **options)

    def close(self) -> None:
        _leave_inherited(self)
        super().close()


class AsyncClient(httpx.AsyncClient):
    def __init__(self, **settings: Any):
        super().__init__(limits=LIMITS, **settings)
        self.pid = os.getpid()

    async def send(self, request: httpx.Request, **options: Any) -> httpx.Response:
        _leave_inherited(self)
        return await super().send(request, **options)

    async def aclose(self) -> None:
        _leave_inherited(self)
        await super().aclose()
