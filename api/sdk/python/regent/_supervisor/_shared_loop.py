"""Runs the loops of the synchronous client's plain tasks on one event loop, with common threads.

Django keeps a connection for each thread, so max_running limits the connections only if the tasks share their threads.
"""

import asyncio
import contextvars
import threading
from collections.abc import Awaitable, Callable, Sequence
from typing import Any

import httpx

from .._core import _fork, _http
from .._core._pool import GrowingPool
from .._django_support import _django
from .._embedding._embed import Borrowed, ChildTransport, is_unchanged
from .._worker._calls import Calls
from .._worker._fetch import BRIEF_WAIT
from .._worker._options import Options
from .._worker._threads import ThreadedWorker
from .._worker._worker import Worker

_KEPT_FOR_REQUESTS = 20  # a burst on many tasks starts more threads, which end afterward


class SharedLoop:
    """on_exit receives an error such as SystemExit, and must stop the workers."""

    def __init__(self, client: httpx.Client, limit: int, on_exit: Callable[[BaseException], None]):
        self.client, self.idle_client = client, _asynchronous_twin(client)
        self.event_loop = asyncio.new_event_loop()
        self.requests = GrowingPool(on_exit, keep=max(limit, _KEPT_FOR_REQUESTS))
        self._on_exit = on_exit
        self._handlers = GrowingPool(on_exit, _django.end_thread, keep=limit)
        self._own_threads: list[GrowingPool] = []
        self._limit = limit

    def add(self, options: Options, calls: Calls) -> ThreadedWorker:
        """Return the loop of a task."""
        worker = _Member(options, calls, self)
        worker.threads = self._handlers
        # A task that runs one job at a time may rely on objects that are bound to a thread, such as a browser.
        if options.concurrency == 1 and len(self._own_threads) < self._limit:
            worker.threads = GrowingPool(self._on_exit, _django.end_thread)
            self._own_threads.append(worker.threads)
        return worker

    def run(self, loops: Sequence[Callable[[], Awaitable[None]]]) -> None:
        """Return when the loops have ended. Closing the event loop can take for ever if a handler was abandoned."""
        ended = threading.Event()

        async def run_all() -> None:
            try:
                await asyncio.gather(*(loop() for loop in loops), return_exceptions=True)
            finally:
                if self.idle_client:
                    await self.idle_client.aclose()

        def main() -> None:
            runner = asyncio.Runner(loop_factory=lambda: self.event_loop)
            try:
                runner.run(run_all())
                ended.set()
            except BaseException as error:
                self._on_exit(error)
            try:
                runner.close()  # after an error, this cancels the loops, which release their leases
            finally:
                ended.set()
                for pool in (self.requests, self._handlers, *self._own_threads):
                    pool.close()

        threading.Thread(target=contextvars.copy_context().run, args=(main,), name="regent", daemon=True).start()
        ended.wait()


class _Member(ThreadedWorker):
    def __init__(self, options: Options, calls: Calls, shared: SharedLoop):
        super().__init__(options, shared.client, calls, shared.event_loop, shared.requests)
        self._idle_client = shared.idle_client

    async def pop(self, path: str, params: dict[str, Any]) -> httpx.Response:
        """Wait for long without a thread, of which each idle task would otherwise need one."""
        if not self._idle_client or params["timeout"] <= 1000 * BRIEF_WAIT:
            return await super().pop(path, params)
        timeout = _http.after_wait(self._client.timeout, params["timeout"] / 1000)
        request = self._client.build_request("GET", path, params=params, timeout=timeout)
        response = await self.stopping.limit(self._idle_client.send(request), Worker.pop_linger)
        if not response.is_success:
            raise _http.response_error(response.status_code, response.headers, response.content)
        return response


def _asynchronous_twin(client: httpx.Client) -> httpx.AsyncClient | None:
    """Return a client that can send the requests of another, unless the application has changed how that sends them."""
    if not is_unchanged(client) or client.follow_redirects:
        return None
    if isinstance(client._transport, ChildTransport):
        return httpx.AsyncClient(transport=Borrowed(client._transport))
    return httpx.AsyncClient(limits=_fork.LIMITS)
