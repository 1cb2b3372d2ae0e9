"""Sends a client's requests to a server that is a child of the calling process."""

import asyncio
import contextlib
import inspect
import logging
import os
import ssl
import sys
import threading
import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Any, TypedDict

import httpx

from .._core._middleware import HandlerMiddleware, PushMiddleware
from .._core._types import RegentError
from .._django_support._django_database import Alias, Database, resolve
from .._django_support._django_tests import Follower, command_is_loading
from .._transport._clients import AsyncClient, Client
from .._transport._pools import AsyncPool, BlockingPool
from ..rest.client import AuthenticatedClient
from ._child import Child, this_process
from ._program import find_program

URL = "http://localhost"  # only for the Host header

_POLL_INTERVAL = 0.005  # polling works in every thread, event loop and fork
_NOTICE_TIME = 1  # how long a refused request waits for the end of its server to be noticed
_PIECE_SIZE = 1 << 18

_log = logging.getLogger("regent")


class ClientOptions(TypedDict, total=False):
    """The options of a client that also apply to one with its own server."""

    tries: int | None
    timeout: float
    push_middleware: Sequence[PushMiddleware]
    handler_middleware: Sequence[HandlerMiddleware]


@dataclass
class _Connections:
    """The connections of one process to one socket."""

    socket: str
    blocking: BlockingPool
    awaitable: AsyncPool


class ChildTransport(httpx.BaseTransport, httpx.AsyncBaseTransport):
    """Gives each process its own server. A request waits while that starts, and fails if the latest start has."""

    _started = False  # by start, which has shown that the settings work
    _closed = False
    _test_database: str | None = None  # the one that the server uses instead of its own
    names_users = False
    """Whether requests for the console may name their user."""
    direct: Alias | None = None
    """A way around a pooler, for notifications."""

    def __init__(self, dsn: Database, migrate: bool, pool_size: int | None, program: str | os.PathLike[str] | None):
        if sys.platform == "win32":
            raise RuntimeError("the server does not run on Windows: use WSL, or connect to a server by its URL")
        if inspect.iscoroutinefunction(dsn):
            raise TypeError("a function for dsn must not be async, because another thread calls it")
        text = "" if callable(dsn) or isinstance(dsn, Alias) else dsn
        for name, value, kind in (("dsn", text, str), ("migrate", migrate, bool), ("pool_size", pool_size or 0, int)):
            if not isinstance(value, kind):
                raise TypeError(f"{name} must be of type {kind.__name__}, not {type(value).__name__}")
        if pool_size is not None and pool_size < 1:
            raise ValueError(f"pool_size must be at least 1, not {pool_size}")
        self._dsn, self._migrate, self._pool_size = dsn, migrate, int(pool_size or 0)
        self._program, self.environment = find_program(program), dict(os.environ)
        # A fork leaves alone what it has inherited, because its parent still uses that.
        self._children: dict[tuple[int, int], Child] = {}
        self._connections: dict[tuple[int, int], _Connections] = {}
        self._django = Follower(self, dsn, migrate)
        self._django.attach()
        self._unchecked, self._installing = migrate, threading.Lock()

    def attach(self, rest: AuthenticatedClient) -> None:
        """Send all requests of a client here, including those of both kinds of generated functions."""
        rest.set_httpx_client(Client(self, base_url=URL, timeout=rest._timeout))
        rest.set_async_httpx_client(AsyncClient(self, base_url=URL, timeout=rest._timeout))

    def start(self) -> None:
        """Return when the server is ready."""
        with self._starting() as child:
            while child and not (child.socket or child.failure):
                time.sleep(_POLL_INTERVAL)

    async def start_async(self) -> None:
        with self._starting() as child:
            while child and not (child.socket or child.failure):
                await asyncio.sleep(_POLL_INTERVAL)

    @contextlib.contextmanager
    def _starting(self) -> Iterator[Child | None]:
        """Yield the server to wait for. Django's tests and commands import a project before its database is ready."""
        if self._django.may_follow():
            yield None
            return
        self._started = True
        child = self._child(None)
        try:
            yield child
            if child.failure and not command_is_loading():
                raise RuntimeError(f"the server cannot start: {child.failure}")
        except BaseException:
            child.request_stop()
            raise
        if child.failure:
            _log.warning("regent: the server cannot start yet, and will try again at its first use: %s", child.failure)
            self._started = False
            self.stop_server()

    def install_schema(self, dsn: str) -> None:
        """Install or upgrade the schema of a database, or raise RuntimeError."""
        self._start_once(dsn, migrate=True)

    def check_schema(self, dsn: str) -> None:
        """Raise RuntimeError unless a server can use the schema of a database as it is."""
        self._start_once(dsn, migrate=False)

    @property
    def may_lack_schema(self) -> bool:
        """Whether ensure_schema has yet to be called. A test database of Django gets the schema when it is created."""
        return self._unchecked and not self._django.may_follow()

    def ensure_schema(self, exists: bool) -> None:
        """Install the schema unless it exists. An upgrade is left to a server, because it waits for transactions."""
        with self._installing:
            if self._unchecked and not exists:
                try:
                    self._start_once(self._dsn, migrate=True)
                except RuntimeError as error:
                    raise RuntimeError(f"the schema cannot be installed: {error}") from None
            self._unchecked = False

    def _start_once(self, dsn: Database, migrate: bool) -> None:
        child = self._new_child(dsn, migrate)
        child.restarts = False
        child.start()
        try:
            while not (child.socket or child.failure):
                time.sleep(_POLL_INTERVAL)
            if child.failure:
                raise RuntimeError(child.failure)
        finally:
            child.stop()

    def stop_server(self) -> None:
        """Stop the server until the next request."""
        if child := self._children.pop(this_process(), None):
            child.stop()

    def _child(self, test_database: str | None) -> Child:
        if test_database != self._test_database:
            self._test_database = test_database
            self.stop_server()
        if (process := this_process()) not in self._children:
            if self._closed:
                raise RuntimeError("the client is closed")
            child = self._new_child(test_database or self._dsn, self._migrate and not test_database)
            child.restarts = self._started
            if self._children.setdefault(process, child) is child:  # another thread may have been first
                child.start()
        return self._children[process]

    def _new_child(self, dsn: Database, migrate: bool) -> Child:
        fixed = {"migrate": migrate, "poolSize": self._pool_size, "namesUsers": self.names_users}

        def settings() -> dict[str, Any]:
            listen = resolve(self.direct) if self.direct and dsn is self._dsn else ""
            return fixed | {"dsn": resolve(dsn), "renews": not isinstance(dsn, str), "listen": listen}

        return Child(self._program, settings, self.environment)

    def handle_request(self, request: httpx.Request) -> httpx.Response:
        wait = _Wait(self._child(self._django.route(request)), request)
        if int(request.headers.get("Content-Length", 0)) > _PIECE_SIZE:
            request.stream = _Pieces(request.read())
        while True:
            if socket := wait.socket():
                current, stale = self._connect(socket)
                if stale:
                    stale.blocking.close()
                with wait.unless_refused(socket):
                    return current.blocking.handle_request(request)
            time.sleep(_POLL_INTERVAL)

    async def handle_async_request(self, request: httpx.Request) -> httpx.Response:
        wait = _Wait(self._child(self._django.route(request)), request)
        while True:
            if socket := wait.socket():
                current, stale = self._connect(socket)
                if stale:
                    await stale.awaitable.aclose()
                with wait.unless_refused(socket):
                    return await current.awaitable.handle_async_request(request)
            await asyncio.sleep(_POLL_INTERVAL)

    def _connect(self, socket: str) -> tuple[_Connections, _Connections | None]:
        """Return the connections to a socket, and those that they replace."""
        previous = self._connections.get(this_process())
        if previous and previous.socket == socket:
            return previous, None
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)  # it is not used, but each transport would create one
        current = _Connections(socket, BlockingPool(uds=socket, verify=tls), AsyncPool(uds=socket, verify=tls))
        self._connections[this_process()] = current
        return current, previous

    def close(self) -> None:
        self._closed = True
        self._django.detach()
        if connections := self._connections.get(this_process()):
            connections.blocking.close()
        if child := self._children.get(this_process()):
            child.stop()

    async def aclose(self) -> None:
        self._closed = True
        self._django.detach()
        if child := self._children.get(this_process()):
            child.request_stop()  # also if this task is canceled
            if connections := self._connections.get(this_process()):
                await connections.awaitable.aclose()
            await asyncio.to_thread(child.stop)


class _Pieces(httpx.ByteStream):
    """A large body. httpx copies what remains of a piece after each write, and a Unix socket takes little at once."""

    def __iter__(self) -> Iterator[bytes]:
        for body in super().__iter__():
            for start in range(0, len(body), _PIECE_SIZE):
                yield body[start : start + _PIECE_SIZE]


class _Wait:
    """The wait of one request for a server that accepts it."""

    def __init__(self, child: Child, request: httpx.Request):
        self._child, self._began = child, time.monotonic()
        self._failed_starts = child.demand()
        self._timeout: float | None = request.extensions.get("timeout", {}).get("connect")
        self._refusals: dict[str, float] = {}

    def socket(self) -> str | None:
        """Return the socket to try, or None to wait."""
        child = self._child
        failure, socket = child.failure if child.restarts else None, child.socket
        if socket:
            return socket
        if not child.restarts and child.failed_starts > self._failed_starts:
            raise RuntimeError(f"the server cannot start: {child.failure}")
        if failure or (self._timeout is not None and time.monotonic() - self._began > self._timeout):
            raise RegentError(f"the server is not running: {failure or 'it is still starting'}", 503, "QN503", True)
        return None

    @contextlib.contextmanager
    def unless_refused(self, socket: str) -> Iterator[None]:
        """Suppress the refusal of a server that has just ended. Nothing was sent, so any request can be repeated."""
        try:
            yield
        except httpx.ConnectError:
            if time.monotonic() - self._refusals.setdefault(socket, time.monotonic()) > _NOTICE_TIME:
                raise
        except (httpx.NetworkError, httpx.RemoteProtocolError) as error:
            text = f"lost the connection to the server, which may have applied the request: {error}"
            raise type(error)(text) from error
