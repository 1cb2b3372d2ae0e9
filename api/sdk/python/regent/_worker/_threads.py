"""Runs the consume loop for the synchronous client.

The loop runs in a background thread. Handlers run in the calling thread, where thread-bound objects
and KeyboardInterrupt work as usual, and in further threads as concurrent calls need them. With a
timeout they run only in other threads, so that consume can end while one hangs.
"""

import asyncio
import contextlib
import contextvars
import inspect
import threading
from typing import Any

import httpx

from .._core import _http
from .._core._exchange import Caller, Exchange, require_release, run
from .._core._pool import GrowingPool
from .._core._types import RegentError
from .._core._waiting import Interrupted
from .._django_support import _django
from .._transport._hangup import Hangup
from .._transport._requests import Requests
from ._base import STOP_TIME
from ._calls import Calls
from ._options import Options
from ._worker import Worker

# Limits a pop unless the previous one could have been hung up. With some transports, a stop must wait for the pop.
_SHORT_WAIT_MS = 1000


class ThreadedWorker(Worker):
    """A Worker of the synchronous client."""

    pop_linger = 5

    def __init__(
        self,
        options: Options,
        requests: Requests,
        calls: Calls,
        event_loop: asyncio.AbstractEventLoop,
        request_threads: GrowingPool,
    ):
        self._event_loop, self._request_threads = event_loop, request_threads
        self._hangups: set[Hangup] = set()  # of the pops in flight
        self._can_hang_up = False
        super().__init__(options, requests, calls)

    async def pop(self, path: str, params: dict[str, Any]) -> httpx.Response:
        if not self._can_hang_up:
            params = params | {"timeout": min(params["timeout"], _SHORT_WAIT_MS)}
        timeout, hangup = _http.after_wait(self._requests.client.timeout, params["timeout"] / 1000), Hangup()
        self._hangups.add(hangup)
        try:
            return await self.request("GET", path, params=params, timeout=timeout, hangup=hangup)
        except (RegentError, httpx.TransportError) as error:
            if hangup.requested:
                raise Interrupted("the consumer is stopping") from error
            raise
        finally:
            self._hangups.remove(hangup)
            self._can_hang_up = hangup.possible

    async def _close(self) -> None:
        def hang_up() -> None:
            for hangup in self._hangups:
                hangup.request()

        self.loop.call_later(STOP_TIME, hang_up)
        await super()._close()

    async def run_exchange[T](self, caller: Caller, exchange: Exchange[T]) -> T:
        """Run an operation of the client in a request thread."""
        return await self._request_threads.run(run, caller, exchange)

    async def _check_release(self) -> None:
        await self._request_threads.run(require_release, self._requests.client)

    def interrupt(self) -> None:
        """Do the same as cancel from any thread."""
        with contextlib.suppress(RuntimeError):  # the loop has already ended
            self._event_loop.call_soon_threadsafe(self.cancel)


class BlockingWorker(ThreadedWorker):
    """A Worker with its own event loop, whose handlers block too."""

    def __init__(self, options: Options, client: httpx.Client, calls: Calls):
        self._error: BaseException | None = None
        self._caller = GrowingPool(self._exit, _django.end_thread, idle=1)  # the pool that the calling thread serves
        if not inspect.iscoroutinefunction(options.handle):
            self.threads = GrowingPool(self._exit, _django.end_thread) if options.timeout else self._caller
        request_threads = GrowingPool(self._exit)
        super().__init__(options, Requests(client, request_threads), calls, asyncio.new_event_loop(), request_threads)

    def run_blocking(self) -> None:
        """Run handlers in this thread until the loop ends, then raise its error, if any."""
        context = contextvars.copy_context()
        threading.Thread(target=context.run, args=(self._run_event_loop,), name="regent", daemon=True).start()
        self._caller.serve()
        if self._error:
            raise self._error

    def _run_event_loop(self) -> None:
        runner = asyncio.Runner(loop_factory=lambda: self._event_loop)
        try:
            runner.run(self.run())
        except BaseException as error:
            self._error = self._error or error
        if self.abandoned.running():  # the loop cannot close while their tasks and threads hang
            self._caller.close()
        try:
            runner.close()
        finally:
            for pool in (self._request_threads, self.threads or self._caller, self._caller):
                pool.close()

    def _exit(self, error: BaseException) -> None:
        """Release the leased messages before the error reaches the caller. A second Ctrl-C does not wait."""
        if self._error and isinstance(error, KeyboardInterrupt):
            raise error
        self._error = self._error or error
        self.interrupt()
