"""HTTP clients that open their own connections after a fork, and in each event loop.

Two processes that share a connection read each other's responses. The clients compare process ids, because some servers
fork without running Python's hooks. They stay the same objects, so that an application's settings are kept.
"""

import asyncio
import os
from collections.abc import Callable
from typing import Any, Generic, TypeVar

import httpx

from ._cookies import skip_absent_cookies

# Every waiting pop holds a connection, so a limit could keep acks and renewals from being sent. httpx examines all
# idle connections for each request, so keeping more of them would cost more than it saves.
MAX_IDLE, IDLE_SECONDS = 100, 30
LIMITS = httpx.Limits(max_connections=None, max_keepalive_connections=MAX_IDLE, keepalive_expiry=IDLE_SECONDS)


T = TypeVar("T")


class PerLoop(Generic[T]):
    """A value for each event loop. A connection works only in its own, but a client created at import sees many."""

    def __init__(self, create: Callable[[], T]):
        self._create = create
        self._values: dict[asyncio.AbstractEventLoop | None, T] = {}

    def get(self) -> T:
        if (loop := running_loop()) not in self._values:
            for other in list(self._values):
                if other and other.is_closed():
                    self._values.pop(other, None)
            self._values[loop] = self._create()
        return self._values[loop]


def running_loop() -> asyncio.AbstractEventLoop | None:
    try:
        return asyncio.get_running_loop()
    except RuntimeError:  # the generated functions also work with Trio
        return None


def _leave_inherited(client: "Client | AsyncClient") -> None:
    """Replace inherited connections without closing them, because the parent still uses them."""
    if client.pid != os.getpid():
        fresh: Any = type(client)()
        client._transport, client._mounts, client.pid = fresh._transport, fresh._mounts, fresh.pid
        client.own_transport = fresh._transport


class Client(httpx.Client):
    def __init__(self, **settings: Any):
        super().__init__(limits=LIMITS, **settings)
        self.pid = os.getpid()
        skip_absent_cookies(self)
        self.own_transport: object = self._transport  # an application or its instrumentation can replace _transport

    def send(self, request: httpx.Request, **options: Any) -> httpx.Response:
        _leave_inherited(self)
        return super().send(request, **options)

    def close(self) -> None:
        _leave_inherited(self)
        super().close()


class AsyncClient(httpx.AsyncClient):
    """The first event loop uses the client's own transports, and each further one those of another client."""

    def __init__(self, **settings: Any):
        super().__init__(limits=LIMITS, **settings)
        self.pid = os.getpid()
        skip_absent_cookies(self)
        self.own_transport: object = self._transport
        first = [self]
        self._owners: PerLoop[AsyncClient] = PerLoop(lambda: first.pop() if first else AsyncClient())

    def _transport_for_url(self, url: httpx.URL) -> httpx.AsyncBaseTransport:
        _leave_inherited(owner := self._owners.get())
        return httpx.AsyncClient._transport_for_url(owner, url)

    async def aclose(self) -> None:
        _leave_inherited(owner := self._owners.get())
        self._transport, self._mounts = owner._transport, owner._mounts  # those of other loops cannot be closed here
        await super().aclose()
