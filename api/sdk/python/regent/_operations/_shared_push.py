"""Concurrent pushes of single messages share requests. The Go client's operation_shared_push.go has the rules."""

import asyncio
import copy
import functools
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from typing import Any

import httpx

from .._core._encoding import encode_json
from .._core._event_loops import running_loop
from .._core._exchange import Caller, Exchange, Request
from .._core._headers import with_middleware
from .._core._http import transient
from .._core._items import Encoded, encode_items, new_id
from .._core._types import Item, RegentError
from .._transport._clients import is_unchanged
from ..rest.models.push_result import PushResult
from . import _push
from ._collector import MAX_SHARED_SIZE, SHARED_BYTES, Collector, Limits, Outcome, PerProcess

_CLOSE_WAIT = 2  # how many seconds the closing of a client waits for its pushes

# A request costs more time than in Go, so the linger is longer.
_collectors = PerProcess(Limits(at_once=1, size=500, bytes=SHARED_BYTES, linger=0.002))

# The first attempts in progress, each with the collector of its process, its client, and its thread or event loop.
_attempts: dict[object, tuple[Collector, object, object]] = {}


def push(self: Caller, queue: str, *items: Item) -> Exchange[list[PushResult]]:
    """Store messages in one queue, in order. Return when they are committed or spooled by the server."""
    return push_items(self, queue, items, new_id)


def push_items(
    self: Caller, queue: str, items: Sequence[Item], generate: Callable[[], str], of_task: Encoded | None = None
) -> Exchange[list[PushResult]]:
    """Do the same as push, with the function that generates missing ids.

    of_task has the further members of a task's job.
    """
    messages = encode_items(queue, items, generate)
    if of_task is not None:
        messages[0].update(of_task)
    may_share = len(items) == 1 and items[0].id in (None, "") and items[0].key is None

    def encode_and_send() -> Exchange[list[PushResult]]:
        texts = encode_json(messages)[1:-1]
        request = _push.request([texts], len(messages))
        if may_share and len(texts) <= MAX_SHARED_SIZE and isinstance(queue, str):
            request = _SharedPush(**vars(request), message=texts, destination=(queue, messages[0].get("partition")))
        return [PushResult.from_dict(result) for result in (yield request)]

    return with_middleware(self._middleware, messages, encode_and_send())


def close(http: httpx.Client) -> None:
    """Close a client after the attempts that have begun, which would fail if they were still waiting for a request."""
    thread = threading.get_ident()
    try:
        for pause in _pauses(http, lambda caller: caller != thread):  # a signal handler cannot wait for its own thread
            time.sleep(pause)
    finally:
        http.close()


async def aclose(http: httpx.AsyncClient) -> None:
    """Do the same as close for the attempts of this event loop."""
    loop = running_loop()
    try:
        for pause in _pauses(http, lambda caller: caller is loop):
            await asyncio.sleep(pause)
    finally:
        await http.aclose()


def _pauses(http: object, is_awaited: Callable[[object], bool]) -> Iterator[float]:
    """Yield times to sleep until a client's current attempts have ended. Polling saves each push an event."""
    deadline = time.monotonic() + _CLOSE_WAIT
    for key, (collector, client, caller) in _attempts.copy().items():
        if collector is _collectors.get() and client is http and is_awaited(caller):
            while key in _attempts and time.monotonic() < deadline:
                yield 0.002


@dataclass(kw_only=True)
class _SharedPush(Request):
    """A push of one message, whose first attempt may be part of another request."""

    message: bytes
    destination: tuple[str, str | None]

    def attempt(self, http: httpx.Client, number: int) -> Any:
        if number > 1:
            return super().attempt(http, number)
        collector, to, key = _collectors.get(), (http, self.destination), object()
        try:
            _attempts[key] = collector, http, threading.get_ident()
            if collector.reserve(to):
                try:
                    return super().attempt(http, number)
                finally:
                    collector.finish(to)
            outcome = collector.push(to, self.message, functools.partial(_send, http)) if is_unchanged(http) else None
            return _results(outcome) or super().attempt(http, number)
        finally:
            _attempts.pop(key, None)

    async def attempt_async(self, http: httpx.AsyncClient, number: int) -> Any:
        if number > 1 or not (loop := running_loop()):
            return await super().attempt_async(http, number)
        collector, to, key = _collectors.get(), (http, loop, self.destination), object()
        try:
            _attempts[key] = collector, http, loop
            if collector.reserve(to):
                try:
                    return await super().attempt_async(http, number)
                finally:
                    collector.finish(to)
            send = functools.partial(_send_async, http)
            outcome = await collector.push_async(to, self.message, send) if is_unchanged(http) else None
            return _results(outcome) or await super().attempt_async(http, number)
        finally:
            _attempts.pop(key, None)


def _send(http: httpx.Client, messages: list[bytes]) -> list[Outcome]:
    try:
        return list(_push.request(messages).attempt(http, 1))
    except Exception as error:
        return _after_error(error, len(messages))


async def _send_async(http: httpx.AsyncClient, messages: list[bytes]) -> list[Outcome]:
    try:
        return list(await _push.request(messages).attempt_async(http, 1))
    except Exception as error:
        return _after_error(error, len(messages))


def _after_error(error: Exception, count: int) -> list[Outcome]:
    if isinstance(error, _push.ItemsFailed):
        return [None if result["status"] == "failed" else result for result in error.results]
    return [error if isinstance(error, RegentError | httpx.TransportError) and transient(error) else None] * count


def _results(outcome: Outcome) -> list[dict[str, Any]] | None:
    """Return what a request for one message would have returned, or None if it must be made."""
    if isinstance(outcome, Exception):
        raise copy.copy(outcome) from outcome.__cause__  # each caller needs its own traceback
    return None if outcome is None else [outcome | {"index": 0}]
