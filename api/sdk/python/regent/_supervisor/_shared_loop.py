"""Runs the loops of the synchronous client's plain tasks on one event loop, with common threads.

Django keeps a connection for each thread, so max_running limits the connections only if the tasks share their threads.
"""

import asyncio
import contextvars
import threading
from collections.abc import Awaitable, Callable, Sequence

import httpx

from .._core._pool import GrowingPool
from .._django_support import _django
from .._transport._requests import Requests
from .._worker._calls import Calls
from .._worker._options import Options
from .._worker._threads import ThreadedWorker

_KEPT_FOR_REQUESTS = 20  # a burst on many tasks starts more threads, which end afterward


class SharedLoop:
    """on_exit receives an error such as SystemExit, and must stop the workers."""

    def __init__(self, client: httpx.Client, limit: int, on_exit: Callable[[BaseException], None]):
        self._event_loop = asyncio.new_event_loop()
        self._request_threads = GrowingPool(on_exit, keep=max(limit, _KEPT_FOR_REQUESTS))
        self._requests = Requests(client, self._request_threads)
        self._on_exit = on_exit
        self._handlers = GrowingPool(on_exit, _django.end_thread, keep=limit)
        self._own_threads: list[GrowingPool] = []
        self._limit = limit

    def add(self, options: Options, calls: Calls) -> ThreadedWorker:
        """Return the loop of a task."""
        worker = ThreadedWorker(options, self._requests, calls, self._event_loop, self._request_threads)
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
            await asyncio.gather(*(loop() for loop in loops), return_exceptions=True)

        def main() -> None:
            runner = asyncio.Runner(loop_factory=lambda: self._event_loop)
            try:
                runner.run(run_all())
                ended.set()
            except BaseException as error:
                self._on_exit(error)
            try:
                runner.close()  # after an error, this cancels the loops, which release their leases
            finally:
                ended.set()
                for pool in (self._request_threads, self._handlers, *self._own_threads):
                    pool.close()

        threading.Thread(target=contextvars.copy_context().run, args=(main,), name="regent", daemon=True).start()
        ended.wait()
