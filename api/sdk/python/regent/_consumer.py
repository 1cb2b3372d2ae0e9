"""The consume loop. It runs on asyncio; _threads adapts it to the synchronous client."""

import asyncio
import contextlib
import contextvars
import inspect
import logging
import threading
import time
from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from typing import Any, TypeVar
from urllib.parse import quote

import httpx

from ._decode import decode_pop
from ._http import response_error, retry_delay, transient
from ._lease import Lease
from ._types import ErrorHook, Handler, Message, RegentError
from ._waiting import Interrupted, interruptible, sleep
from .rest.models.pop_response import PopResponse
from .rest.models.popped_message import PoppedMessage

T = TypeVar("T")

_STOP_POLL_INTERVAL = 0.05
_log = logging.getLogger("regent")
_current: contextvars.ContextVar["Consumer"] = contextvars.ContextVar("regent.consumer")


def canceled() -> bool:
    """Report, inside a handler, whether the grace period after a stop is over.

    Python cannot interrupt a plain function. One that runs for long should check this and raise any
    exception; its message is then released without counting as a failure.
    """
    consumer = _current.get(None)
    return consumer is not None and consumer.canceled.is_set()


@dataclass(frozen=True, kw_only=True)
class Options:
    """The arguments of one consume call; see AsyncRegent.consume."""

    queue: str
    handle: Handler
    group: str | None
    batch: int
    wait: float
    lease: float
    start: str
    stop: threading.Event | asyncio.Event | None
    concurrency: int
    backoff: float
    grace: float
    on_error: ErrorHook | None
    tries: int | None

    def __post_init__(self) -> None:
        handle = self.handle
        if not callable(handle) or inspect.isgeneratorfunction(handle) or inspect.isasyncgenfunction(handle):
            raise TypeError("handle must be a plain or async function")
        for name, least in (("concurrency", 1), ("backoff", 0), ("grace", 0)):
            if not getattr(self, name) >= least:
                raise ValueError(f"{name} must be at least {least}")


class Consumer:
    """One consume call. Each pop leases one partition, so its loops never share one."""

    pop_linger: float = 0
    """How many seconds a pop that is in progress may continue after a stop."""

    def __init__(self, options: Options, send: Callable[..., Awaitable[httpx.Response]]):
        self.options = options
        self.lease_seconds = max(int(options.lease), 1)
        self.canceled = asyncio.Event()  # the grace period is over
        self._stopping = asyncio.Event()
        self._send = send

    def stop_requested(self) -> bool:
        """Report whether no further handler may start."""
        return self._stopping.is_set() or (self.options.stop is not None and self.options.stop.is_set())

    def cancel(self) -> None:
        """Stop without a grace period."""
        self._stopping.set()
        self.canceled.set()

    async def run(self) -> None:
        """Run until stopped or canceled, or until the server rejects a request."""
        watcher = asyncio.create_task(self._watch_stop())
        loops = asyncio.gather(*(self._loop() for _ in range(self.options.concurrency)), return_exceptions=True)
        try:
            results = await asyncio.shield(loops)
        except asyncio.CancelledError:
            self.cancel()
            await loops
            raise
        finally:
            watcher.cancel()
        for result in results:
            if result is not None:
                raise result

    async def _watch_stop(self) -> None:
        while not self.stop_requested():  # a threading.Event cannot be awaited
            await asyncio.sleep(_STOP_POLL_INTERVAL)
        self._stopping.set()
        await asyncio.sleep(self.options.grace)
        self.canceled.set()

    async def _loop(self) -> None:
        _current.set(self)
        try:
            while not self.stop_requested():
                with contextlib.suppress(Interrupted):
                    if popped := await self._pop():
                        await Lease(self, popped).process()
        finally:
            self._stopping.set()

    async def _pop(self) -> PopResponse | None:
        options = self.options
        path = "/api/v1/pop/queue/" + quote(options.queue, safe="")
        params = {
            "batch": options.batch,
            "partitions": 1,
            "wait": True,
            "timeout": int(options.wait * 1000),
            "leaseSeconds": self.lease_seconds,
            "subscriptionMode": options.start,
            **({} if options.group is None else {"consumerGroup": options.group}),
        }
        started = time.monotonic()
        response = await self.retry(lambda: self.request("GET", path, params=params), self._stopping, self.pop_linger)
        popped = decode_pop(response.content) if response.content else None
        if popped is None or not popped.messages:
            # A paused server responds immediately.
            await sleep(started + min(options.wait, 1) - time.monotonic(), self._stopping)
            return None
        if popped.skipped:
            text = f"retention deleted {popped.skipped} unread messages of partition {popped.partition!r}"
            await self.report("messages skipped", RuntimeError(text))
        return popped

    async def call_handler(self, message: Message) -> object:
        """Call the handler and return its result, which may be an awaitable."""
        return self.options.handle(message)

    async def request(self, method: str, path: str, **arguments: Any) -> httpx.Response:
        """Make one request and raise RegentError for an error response."""
        response = await self._send(method, path, **arguments)
        if not response.is_success:
            raise response_error(response.status_code, response.headers, response.content)
        return response

    async def retry(self, call: Callable[[], Awaitable[T]], until: asyncio.Event, linger: float) -> T:
        """Repeat call until it succeeds or is rejected. Raise Interrupted at most linger seconds after until."""
        attempt = 1
        while True:
            try:
                result = await interruptible(call(), until, linger)
            except (RegentError, httpx.TransportError) as error:
                server_error = isinstance(error, RegentError) and error.status >= 500
                if not (transient(error) or server_error) or attempt == self.options.tries:
                    raise
                await self.report("request failed, retrying", error)
                if not await sleep(retry_delay(attempt, error), until):
                    raise Interrupted from error
                attempt += 1
            else:
                if attempt > 1:
                    _log.info("regent: reconnected (queue=%r)", self.options.queue)
                return result

    async def report(self, what: str, error: BaseException, m: PoppedMessage | None = None) -> None:
        """Log an error and pass it to on_error."""
        context = f"queue={self.options.queue!r} group={self.options.group!r}"
        if m:
            context += f" partition={m.partition!r} transaction_id={m.transaction_id!r} attempt={m.delivery_attempt}"
        _log.warning("regent: %s (%s): %r", what, context, error, exc_info=error if m else None)
        try:
            if self.options.on_error and inspect.isawaitable(result := self.options.on_error(error, m)):
                await result
        except Exception:
            _log.exception("regent: error hook failed")
