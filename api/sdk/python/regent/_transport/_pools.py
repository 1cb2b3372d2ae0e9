"""Transports that lend each request a transport of httpx for itself, which therefore has only one connection.

Before and after each request, a transport of httpx makes a system call for each of its idle connections, and compares
each connection with all others. With many connections, that costs more than the requests do. The number of requests has
no limit, because waiting pops could otherwise keep acks and renewals from being sent.
"""

import contextlib
import os
import time
import weakref
from collections import deque
from collections.abc import AsyncIterator, Awaitable, Callable, Iterator
from dataclasses import dataclass
from typing import Any, cast

import httpx

from .._core._event_loops import PerLoop
from ._hangup import WORKER

MAX_IDLE, IDLE_SECONDS = 100, 30
LIMITS = httpx.Limits(max_connections=None, max_keepalive_connections=MAX_IDLE, keepalive_expiry=IDLE_SECONDS)


@dataclass(eq=False)
class _Connection[T: (httpx.HTTPTransport, httpx.AsyncHTTPTransport)]:
    transport: T
    stream: Any = None  # the network stream of its latest response
    idle_since: float = 0


class _Connections[T: (httpx.HTTPTransport, httpx.AsyncHTTPTransport)]:
    """The connections of one pool, or of one of its event loops.

    Two processes that share a connection read each other's responses. The process ids are compared, because some
    servers fork without running Python's hooks.
    """

    def __init__(self, create: Callable[[], T]):
        self._create: Callable[[], T] = create
        self._pid, self._most = os.getpid(), MAX_IDLE
        self._idle: deque[_Connection[T]] = deque()  # oldest first
        self.transports: weakref.WeakSet[T] = weakref.WeakSet()  # including those that are lent

    def _own_idle(self) -> deque[_Connection[T]]:
        if self._pid != os.getpid():
            self._idle, self.transports = deque(), weakref.WeakSet()  # they stay open for the parent
            self._pid = os.getpid()
        return self._idle

    def take(self) -> _Connection[T]:
        try:
            return self._own_idle().pop()
        except IndexError:
            self.transports.add(transport := self._create())
            return _Connection(transport)

    def keep(self, connection: _Connection[T]) -> list[T]:
        """Take back a connection, and return the transports that should be closed."""
        connection.idle_since = time.monotonic()
        self._idle.append(connection)
        return self._surplus()

    def keep_none(self) -> list[T]:
        self._most = 0
        return self._surplus()

    def _surplus(self) -> list[T]:
        idle, expired, surplus = self._own_idle(), time.monotonic() - IDLE_SECONDS, []
        with contextlib.suppress(IndexError):  # none is left
            while len(idle) > self._most or idle[0].idle_since < expired:
                surplus.append(idle.popleft().transport)
        return surplus


class BlockingPool(httpx.BaseTransport):
    """The options are those of httpx.HTTPTransport."""

    def __init__(self, **options: Any):
        self._connections = _Connections(lambda: httpx.HTTPTransport(limits=LIMITS, **options))

    def handle_request(self, request: httpx.Request) -> httpx.Response:
        connection = self._connections.take()
        if hangup := request.extensions.get(WORKER):
            hangup.stream, request.extensions = connection.stream, {"trace": hangup.trace, **request.extensions}
        try:
            response = connection.transport.handle_request(request)
        except BaseException:
            connection.transport.close()
            raise
        connection.stream = response.extensions.get("network_stream")

        def release() -> None:
            is_half_closed = hangup and hangup.requested
            for transport in [connection.transport] if is_half_closed else self._connections.keep(connection):
                transport.close()

        response.stream = _Body(cast(httpx.SyncByteStream, response.stream), release)
        return response

    def close(self) -> None:
        """Close the idle connections now, and the others when their requests end."""
        for transport in self._connections.keep_none():
            transport.close()


class AsyncPool(httpx.AsyncBaseTransport):
    """The options are those of httpx.AsyncHTTPTransport."""

    def __init__(self, **options: Any):
        self._connections = PerLoop(lambda: _Connections(lambda: httpx.AsyncHTTPTransport(limits=LIMITS, **options)))

    async def handle_async_request(self, request: httpx.Request) -> httpx.Response:
        connections = self._connections.get()
        connection = connections.take()
        if hangup := request.extensions.get(WORKER):
            hangup.stream, request.extensions = connection.stream, {"trace": hangup.trace_async, **request.extensions}
        try:
            response = await connection.transport.handle_async_request(request)
        except BaseException:
            await connection.transport.aclose()
            raise
        connection.stream = response.extensions.get("network_stream")

        async def release() -> None:
            for transport in connections.keep(connection):
                await transport.aclose()

        response.stream = _AsyncBody(cast(httpx.AsyncByteStream, response.stream), release)
        return response

    async def aclose(self) -> None:
        """Close all connections of the running event loop. Those of another cannot be closed here."""
        connections = self._connections.get()
        for transport in {*connections.keep_none(), *connections.transports}:
            await transport.aclose()


@dataclass
class _Body(httpx.SyncByteStream):
    """The body of a response, which needs its connection until it is closed."""

    stream: httpx.SyncByteStream
    release: Callable[[], None]

    def __iter__(self) -> Iterator[bytes]:
        return iter(self.stream)

    def close(self) -> None:
        self.stream.close()
        self.release()


@dataclass
class _AsyncBody(httpx.AsyncByteStream):
    stream: httpx.AsyncByteStream
    release: Callable[[], Awaitable[None]]

    def __aiter__(self) -> AsyncIterator[bytes]:
        return aiter(self.stream)

    async def aclose(self) -> None:
        await self.stream.aclose()
        await self.release()
