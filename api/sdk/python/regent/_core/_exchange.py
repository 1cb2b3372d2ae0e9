"""Runs one definition of an operation in both the synchronous and the asyncio client.

An operation is a generator that yields requests and receives their decoded responses, or their errors.
"""

import asyncio
import contextlib
import functools
import json
import threading
import time
from collections.abc import Awaitable, Callable, Coroutine, Generator
from dataclasses import dataclass, field
from typing import Any, Concatenate, Protocol, cast
from urllib.parse import quote

import httpx

from ..rest.client import AuthenticatedClient
from . import _http, _release, _slashes
from ._encoding import encode_json
from ._event_loops import running_loop
from ._middleware import Middleware
from ._types import RegentError

_MAX_PARSED_PATH = 60_000  # httpx allows 65,536 characters, including the server's URL and the query


@dataclass
class Request:
    """By default a POST if it has a body, otherwise a GET. Unless repeatable, it is retried only after a 429."""

    path: str
    body: object = None  # bytes are sent as they are
    params: dict[str, Any] | None = None
    repeatable: bool = False
    method: str | None = None
    missing_ok: bool = False  # Regent's own 404 gives None
    outage_ok: bool = False  # so does its 503
    wait: float = 0  # how long the server may wait before it responds
    timeout: float = 0  # replaces the client's
    decode: Callable[[bytes], Any] = json.loads
    verify: Callable[[Any], None] | None = None  # raises RegentError for a failure inside a successful response
    extensions: dict[str, Any] | None = None  # of httpx

    def build(self, http: httpx.Client | httpx.AsyncClient) -> httpx.Request:
        method = self.method or ("GET" if self.body is None else "POST")
        options: dict[str, Any] = {"params": self.params, "extensions": self.extensions}
        if self.body is not None:
            options["content"] = self.body if isinstance(self.body, bytes) else encode_json(self.body)
            options["headers"] = {"Content-Type": "application/json"}
        if self.wait:
            options["timeout"] = _http.after_wait(http.timeout, self.wait)
        elif self.timeout:
            options["timeout"] = self.timeout
        if len(self.path) <= _MAX_PARSED_PATH:
            return http.build_request(method, _http.absolute_url(http.base_url, self.path), **options)
        longest = max(self.path.split("/"), key=len)
        short = _http.absolute_url(http.base_url, self.path.replace(longest, _http.OMITTED, 1))
        request = http.build_request(method, short, **options)
        request.url = _http.LongURL(request.url, longest)
        return request

    def attempt(self, http: httpx.Client, number: int) -> Any:
        """Return the decoded response. Attempts are numbered from 1."""
        require_release(http, self.timeout)
        return _decode(self, http, http.send(self.build(http)))

    async def attempt_async(self, http: httpx.AsyncClient, number: int) -> Any:
        await require_release_async(http, self.timeout)
        return _decode(self, http, await http.send(self.build(http)))


@dataclass
class Checks:
    """What a client has found out about its server."""

    slashes: bool = False  # no proxy decodes the slashes in paths
    definitions: dict[str, float] = field(default_factory=dict)  # when it was last sent that of each task


class Caller(Protocol):
    """A client, or a resource with a client's settings."""

    rest: AuthenticatedClient
    _tries: int | None
    _checks: Checks
    _middleware: Middleware


class Resource:
    """The base of the objects that group a client's operations."""

    def __init__(self, client: Caller):
        self.rest, self._tries, self._checks = client.rest, client._tries, client._checks
        self._middleware = client._middleware


type Exchange[T] = Generator[Request, Any, T]


def blocking[C: Caller, **P, T](operation: Callable[Concatenate[C, P], Exchange[T]]) -> Callable[Concatenate[C, P], T]:
    """Turn an operation into a plain method."""

    @functools.wraps(operation)
    def method(self: C, /, *args: P.args, **kwargs: P.kwargs) -> T:
        return run(self, operation(self, *args, **kwargs))

    return method


def awaitable[C: Caller, **P, T](
    operation: Callable[Concatenate[C, P], Exchange[T]],
) -> Callable[Concatenate[C, P], Coroutine[Any, Any, T]]:
    """Turn an operation into an async method."""

    @functools.wraps(operation)
    async def method(self: C, /, *args: P.args, **kwargs: P.kwargs) -> T:
        return await run_async(self, operation(self, *args, **kwargs))

    return method


class _Static[F](Protocol):
    def __get__(self, instance: object, owner: object, /) -> F: ...


def static[F: Callable[..., object]](function: F) -> _Static[F]:
    """Do the same as staticmethod, after which mypy would know only the first of a function's overloads."""
    return cast(_Static[F], staticmethod(function))


def run[T](caller: Caller, exchange: Exchange[T]) -> T:
    """Make an operation's requests and return its result."""
    return drive(exchange, functools.partial(_send, caller))


async def run_async[T](caller: Caller, exchange: Exchange[T]) -> T:
    """Do the same as run with asyncio."""
    return await drive_async(exchange, functools.partial(_send_async, caller))


def drive[R, T](exchange: Generator[R, Any, T], send: Callable[[R], object]) -> T:
    """Answer everything that the exchange yields with the result or the error of send, and return its result."""
    try:
        request = next(exchange)
        while True:
            try:
                response = send(request)
            except BaseException as error:
                request = exchange.throw(error)
            else:
                request = exchange.send(response)
    except StopIteration as done:
        return cast(T, done.value)


async def drive_async[R, T](exchange: Generator[R, Any, T], send: Callable[[R], Awaitable[object]]) -> T:
    """Do the same as drive with asyncio."""
    try:
        request = next(exchange)
        while True:
            try:
                response = await send(request)
            except BaseException as error:
                request = exchange.throw(error)
            else:
                request = exchange.send(response)
    except StopIteration as done:
        return cast(T, done.value)


def single(request: Request) -> Exchange[Any]:
    """Return the operation that makes one request."""
    return (yield request)


def members(**values: Any) -> dict[str, Any]:
    """Return the arguments that are not None."""
    return {name: value for name, value in values.items() if value is not None}


def segment(name: str) -> str:
    """Encode a name as one path segment. httpx would resolve unencoded dots."""
    return quote(name, safe="").replace(".", "%2E")


def require_release(http: httpx.Client, timeout: float = 0) -> None:
    """Raise RegentError if the server is older than this client. It must precede each attempt at a request."""

    def answer(step: httpx.Request | _release.Wait) -> object:
        return http.send(step) if isinstance(step, httpx.Request) else step.event.wait(step.seconds)

    if not _release.has_passed(http):
        drive(_release.check(http, timeout, None, threading.Event), answer)


async def require_release_async(http: httpx.AsyncClient, timeout: float = 0) -> None:
    """Do the same as require_release with asyncio."""

    async def answer(step: httpx.Request | _release.Wait) -> object:
        if isinstance(step, httpx.Request):
            return await http.send(step)
        with contextlib.suppress(TimeoutError):
            async with asyncio.timeout(step.seconds):
                await step.event.wait()
        return step.event.is_set()

    if not _release.has_passed(http):
        place = running_loop() or object()  # under Trio, no caller can wait for another
        await drive_async(_release.check(http, timeout, place, asyncio.Event), answer)


def _send(caller: Caller, request: Request) -> Any:
    http, attempt = caller.rest.get_httpx_client(), 1
    while True:
        try:
            if not caller._checks.slashes and _slashes.depends_on_slashes(request.path):
                require_release(http, request.timeout)
                with _slashes.unless_rejected():
                    _slashes.reject_decoding_proxy(http.get(_slashes.PROBE))
                caller._checks.slashes = True
            return request.attempt(http, attempt)
        except (RegentError, httpx.TransportError) as error:
            time.sleep(_delay_or_raise(caller, request, attempt, error))
            attempt += 1


async def _send_async(caller: Caller, request: Request) -> Any:
    http, attempt = caller.rest.get_async_httpx_client(), 1
    while True:
        try:
            if not caller._checks.slashes and _slashes.depends_on_slashes(request.path):
                await require_release_async(http, request.timeout)
                with _slashes.unless_rejected():
                    _slashes.reject_decoding_proxy(await http.get(_slashes.PROBE))
                caller._checks.slashes = True
            return await request.attempt_async(http, attempt)
        except (RegentError, httpx.TransportError) as error:
            await asyncio.sleep(_delay_or_raise(caller, request, attempt, error))
            attempt += 1


def _decode(request: Request, http: _release.HttpClient, response: httpx.Response) -> Any:
    _release.note(http, response)
    if request.missing_ok and response.status_code == 404:
        error = _http.response_error(404, response.headers, response.content)
        if not _http.is_proxy_refusal(error):
            return None
    if request.outage_ok and response.status_code == 503 and "Regent-Release" in response.headers:
        return None
    _http.raise_unless_result(response)
    body = request.decode(response.content) if response.content else None
    if request.verify:
        request.verify(body)
    return body


def _delay_or_raise(caller: Caller, request: Request, attempt: int, error: Exception) -> float:
    retry = _http.transient(error) if request.repeatable else isinstance(error, RegentError) and error.status == 429
    if not retry or attempt >= (caller._tries or _http.PUSH_TRIES):
        raise error
    return _http.retry_delay(attempt, error)
