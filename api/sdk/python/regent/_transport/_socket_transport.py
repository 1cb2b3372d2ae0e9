"""The blocking connections to a server that is a child of the calling process."""

import contextlib
import math
import ssl
import time
from collections import deque
from collections.abc import Callable, Iterator
from typing import cast

import httpx

from ._clients import LIMITS


class SocketTransport(httpx.BaseTransport):
    """Gives each request a transport with only one connection, and prefers the one that was used last.

    Before and after each request, a transport of httpx holds a lock and makes a system call for each of its idle
    connections. If many threads make requests, that costs more than the requests do.
    """

    def __init__(self, socket: str):
        self._socket = socket
        self._tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)  # it is not used, but each transport would create one
        self._idle: deque[tuple[httpx.HTTPTransport, float]] = deque()  # with the time of its last use, oldest first
        self._closed = False

    def handle_request(self, request: httpx.Request) -> httpx.Response:
        try:
            transport, _ = self._idle.pop()
        except IndexError:
            transport = httpx.HTTPTransport(uds=self._socket, limits=LIMITS, verify=self._tls)
        try:
            response = transport.handle_request(request)
        except BaseException:
            transport.close()
            raise
        response.stream = _Body(cast(httpx.SyncByteStream, response.stream), lambda: self._keep(transport))
        return response

    def close(self) -> None:
        """Close the idle connections now, and the others when their requests end."""
        self._closed = True
        self._close_surplus()

    def _keep(self, transport: httpx.HTTPTransport) -> None:
        self._idle.append((transport, time.monotonic()))
        self._close_surplus()

    def _close_surplus(self) -> None:
        most = 0 if self._closed else LIMITS.max_keepalive_connections or math.inf
        expired = time.monotonic() - (LIMITS.keepalive_expiry or math.inf)
        with contextlib.suppress(IndexError):  # none is left
            while len(self._idle) > most or self._idle[0][1] < expired:
                self._idle.popleft()[0].close()


class _Body(httpx.SyncByteStream):
    """The body of a response, which needs its connection until it is closed."""

    def __init__(self, stream: httpx.SyncByteStream, after_close: Callable[[], None]):
        self._stream, self._after_close = stream, after_close

    def __iter__(self) -> Iterator[bytes]:
        return iter(self._stream)

    def close(self) -> None:
        try:
            self._stream.close()
        finally:
            self._after_close()
