"""Runs the consume loop for the synchronous client.

The loop runs in a background thread. Handlers run in the calling thread, where thread-bound objects
and KeyboardInterrupt work as usual, and in one more thread for each further unit of concurrency. With a
timeout they run only in other threads, so that consume can end while one hangs.
"""

import asyncio
import contextlib
import contextvars
import dataclasses
import functools
import inspect
import threading
from typing import TypeVar

import httpx

from . import _django
from ._calls import Calls
from ._options import Options
from ._pool import GrowingPool, Pool
from ._steps import Caller, Steps, run
from ._worker import Worker

T = TypeVar("T")

# A blocking request cannot be canceled, so pops are kept short and a stop waits for the current one.
_MAX_WAIT = 1


class BlockingWorker(Worker):
    """A Worker whose requests and handlers block."""

    pop_linger = _MAX_WAIT + 4

    def __init__(self, options: Options, client: httpx.Client, calls: Calls):
        self._error: BaseException | None = None
        self._event_loop = asyncio.new_event_loop()
        plain = not inspect.iscoroutinefunction(options.handle)
        others = options.concurrency - 1 if plain and not options.timeout else 0
        self._caller = Pool(others, self._exit, _django.end_thread)  # the pool that the calling thread serves
        self._requests = GrowingPool(self._exit)
        if plain:
            self.threads = GrowingPool(self._exit, _django.end_thread) if options.timeout else self._caller
        options = dataclasses.replace(options, wait=min(options.wait, _MAX_WAIT))
        super().__init__(options, functools.partial(self._requests.run, client.request), calls)

    async def run_steps(self, caller: Caller, steps: Steps[T]) -> T:
        """Run an operation of the client in a request thread."""
        return await self._requests.run(run, caller, steps)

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
            for pool in (self._requests, self.threads or self._caller, self._caller):
                pool.close()

    def _exit(self, error: BaseException) -> None:
        """Release the leased messages before the error reaches the caller. A second Ctrl-C does not wait."""
        if self._error and isinstance(error, KeyboardInterrupt):
            raise error
        self._error = self._error or error
        self.interrupt()

    def interrupt(self) -> None:
        """Do the same as cancel from any thread."""
        with contextlib.suppress(RuntimeError):  # the loop has already ended
            self._event_loop.call_soon_threadsafe(self.cancel)
