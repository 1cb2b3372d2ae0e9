"""One HTTP/1.1 connection on an event loop. It uses the parser of httpx, and raises the errors of httpx."""

import asyncio
import contextlib
import select
import socket
import ssl
from typing import Any, NamedTuple, cast

import h11
import httpx

from .._core._pool import Pool
from ._hangup import Hangup, shut_down
from ._httpx_internals import complete_response

_FIRST_TRY = 0.5  # the seconds that each address of a host gets, before any gets the whole timeout
_MAX_HEAD = 100 << 10  # as in httpx


class Host(NamedTuple):
    name: str
    port: int
    tls: ssl.SSLContext | None


Address = Host | str
"""A string is the path of a Unix socket."""


class Connection(asyncio.Protocol):
    """Makes one request at a time. Its callbacks precede timers, so a blocked event loop causes no read timeout."""

    _head: h11.Response
    _timer: asyncio.TimerHandle | None = None
    _hangup: Hangup | None = None
    _ended: asyncio.Future[None] | None = None  # of the request in progress

    def __init__(self) -> None:
        self._loop, self._http = asyncio.get_running_loop(), h11.Connection(h11.CLIENT, _MAX_HEAD)
        self._body: list[bytes] = []
        self._is_lost, self._readable = False, select.poll()

    def _is_open(self) -> bool:
        return not (self._is_lost or self._transport.is_closing())

    def is_reusable(self) -> bool:
        """Ask the socket, because the event loop may not have noticed yet that the server has closed it."""
        return self._is_open() and not self._readable.poll(0)

    async def request(
        self, head: h11.Request, body: bytes, timeout: float | None, hangup: Hangup | None
    ) -> httpx.Response:
        """Return the whole response. The timeout applies to periods in which nothing is sent or received."""
        if not self._is_open():
            raise httpx.ReadError("the server has closed the connection")
        http, keeps = self._http, False
        self._ended, self._hangup = self._loop.create_future(), hangup
        try:
            events = (head, h11.Data(data=body), h11.EndOfMessage()) if body else (head, h11.EndOfMessage())
            self._transport.write(b"".join([http.send(event) or b"" for event in events]))
            if timeout is not None:
                self._require_progress(timeout, None)
            if hangup:
                hangup.watch(self._socket)
            await self._ended
            has_rest = http.trailing_data[0] or self._transport.get_write_buffer_size()
            keeps = http.their_state is h11.DONE and not has_rest and not (hangup and hangup.requested)
            content = b"".join(self._body)
        finally:
            self._ended, self._body = None, []
            if self._timer:
                self._timer.cancel()
            if hangup:
                hangup.watch(None)
            http.start_next_cycle() if keeps else self.close()
        return complete_response(self._head.status_code, self._head.headers.raw_items(), content)

    def close(self) -> None:
        if self._is_open():
            shut_down(self._socket, socket.SHUT_RDWR)  # a handler's fork would keep it open, and so its pop waiting
            self._transport.abort()

    def _require_progress(self, timeout: float, earlier: object) -> None:
        if self._is_lost or (progress := (len(self._body), self._transport.get_write_buffer_size())) == earlier:
            self._fail(httpx.ReadTimeout("timed out"))
        else:
            self._timer = self._loop.call_later(timeout, self._require_progress, timeout, progress)

    def _fail(self, error: httpx.TransportError) -> None:
        if self._ended and not self._ended.done():
            self._ended.set_exception(error)

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self._transport, self._socket = cast(asyncio.Transport, transport), transport.get_extra_info("socket")
        self._readable.register(self._socket.fileno(), select.POLLIN)

    def data_received(self, data: bytes) -> None:
        if not self._ended or self._ended.done():  # such as the 408 of a proxy
            return self.close()
        self._http.receive_data(data)
        try:
            while not self._ended.done() and (event := self._http.next_event()) is not h11.NEED_DATA:
                if type(event) is h11.Response:
                    self._head = event
                elif type(event) is h11.Data:
                    self._body.append(event.data)
                elif type(event) is h11.EndOfMessage:
                    self._ended.set_result(None)
        except h11.RemoteProtocolError as error:
            self._fail(httpx.RemoteProtocolError(str(error)))

    def connection_lost(self, error: Exception | None) -> None:
        self._is_lost = True
        if self._hangup:
            self._hangup.watch(None)  # another socket can get its descriptor
        if error:
            self._fail(httpx.ReadError(str(error)))
        elif self._http.their_state is h11.SEND_BODY:
            self.data_received(b"")  # ends a body that has no length
        else:
            self._fail(httpx.RemoteProtocolError("Server disconnected without sending a response."))


async def connect(address: Address, timeout: float | None) -> Connection:
    """Open a connection, or raise ConnectError or ConnectTimeout."""
    loop = asyncio.get_running_loop()
    try:
        if isinstance(address, str):
            return (await loop.create_unix_connection(Connection, address))[1]
        opened, name = await _open_any(address, timeout), address.name if address.tls else None
        async with asyncio.timeout(timeout if address.tls else None):
            return (await loop.create_connection(Connection, sock=opened, ssl=address.tls, server_hostname=name))[1]
    except TimeoutError as error:
        raise httpx.ConnectTimeout("timed out") from error
    except OSError as error:
        raise httpx.ConnectError(str(error)) from error


async def _open_any(host: Host, timeout: float | None) -> socket.socket:
    try:
        found = socket.getaddrinfo(host.name, host.port, type=socket.SOCK_STREAM, flags=socket.AI_NUMERICHOST)
    except socket.gaierror:
        # Handlers can fill the event loop's executor, and it refuses calls after the main thread has ended.
        with contextlib.closing(Pool(1)) as thread:
            found = await thread.run(socket.getaddrinfo, host.name, host.port, type=socket.SOCK_STREAM)
    *tries, last = [(entry, limit) for limit in ((_FIRST_TRY, timeout) if found[1:] else (timeout,)) for entry in found]
    for entry, limit in tries:
        with contextlib.suppress(OSError):
            return await _open(entry, limit)
    return await _open(*last)


async def _open(entry: tuple[Any, ...], timeout: float | None) -> socket.socket:
    family, kind, protocol, _, address = entry
    opened = socket.socket(family, kind, protocol)
    try:
        opened.setblocking(False)
        with contextlib.suppress(TimeoutError):  # it may have connected while a handler blocked the event loop
            async with asyncio.timeout(timeout):
                await asyncio.get_running_loop().sock_connect(opened, address)
                return opened
        with contextlib.suppress(OSError):
            opened.getpeername()
            return opened
        raise TimeoutError
    except BaseException:
        opened.close()
        raise
