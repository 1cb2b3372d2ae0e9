"""Runs the consume loop for the synchronous client.

The loop runs in a background thread. Handlers run in the calling thread, where thread-bound objects
and KeyboardInterrupt work as usual, and in one more thread for each further unit of concurrency.
"""

import asyncio
import contextlib
import contextvars
import dataclasses
import functools
import queue
import threading
from collections.abc import Callable
from concurrent.futures import Future
from typing import Any, TypeVar

import httpx

from ._calls import Calls
from ._options import Options
from ._steps import Caller, Steps, run
from ._waiting import Interrupted
from ._worker import Worker

T = TypeVar("T")

# A blocking request cannot be canceled, so pops are kept short and a stop waits for the current one.
_MAX_WAIT = 1


class _Pool:
    """Runs blocking calls for an event loop.

    Unlike ThreadPoolExecutor, it can use the calling thread and works after the main thread has ended.
    """

    def __init__(self, threads: int, on_exit: Callable[[BaseException], None]):
        self._calls: queue.SimpleQueue[tuple[Callable[[], Any], Future[Any]] | None] = queue.SimpleQueue()
        self._on_exit = on_exit
        for _ in range(threads):
            self._add_thread()

    def _add_thread(self) -> None:
        threading.Thread(target=self.serve, name="regent", daemon=True).start()

    def submit(self, function: Callable[[], T]) -> Future[T]:
        future: Future[T] = Future()
        self._calls.put((function, future))
        return future

    async def run(self, function: Callable[..., T], *args: Any, **kwargs: Any) -> T:
        call = functools.partial(contextvars.copy_context().run, function, *args, **kwargs)
        return await asyncio.wrap_future(self.submit(call))

    def serve(self) -> None:
        """Run calls in this thread until the pool is closed."""
        while True:
            call = None
            try:
                if (call := self._calls.get()) is None:
                    return self.close()  # for the next thread
                _complete(*call)
            except BaseException as error:  # KeyboardInterrupt, SystemExit, or an error of a signal handler
                self._on_exit(error)
                if call and not call[1].done():
                    call[1].set_exception(Interrupted(repr(error)))

    def close(self) -> None:
        self._calls.put(None)


class _GrowingPool(_Pool):
    """A pool that adds a thread whenever all are busy, so that no call waits for another."""

    def __init__(self, on_exit: Callable[[BaseException], None]):
        super().__init__(0, on_exit)
        self._idle = threading.Semaphore(0)

    def submit(self, function: Callable[[], T]) -> Future[T]:
        if not self._idle.acquire(blocking=False):
            self._add_thread()
        future = super().submit(function)
        future.add_done_callback(lambda _: self._idle.release())
        return future


def _complete(function: Callable[[], T], future: Future[T]) -> None:
    if not future.set_running_or_notify_cancel():
        return
    try:
        future.set_result(function())
    except StopIteration as error:  # an asyncio future cannot hold it
        future.set_exception(RuntimeError(f"the handler raised {error!r}").with_traceback(error.__traceback__))
    except Exception as error:
        future.set_exception(error)


class BlockingWorker(Worker):
    """A Worker whose requests and handlers block."""

    pop_linger = _MAX_WAIT + 4

    def __init__(self, options: Options, client: httpx.Client, calls: Calls):
        self._error: BaseException | None = None
        self._event_loop = asyncio.new_event_loop()
        self._handlers = _Pool(options.concurrency - 1, self._exit)
        self._requests = _GrowingPool(self._exit)
        options = dataclasses.replace(options, wait=min(options.wait, _MAX_WAIT))
        super().__init__(options, functools.partial(self._requests.run, client.request), calls)

    async def call_handler(self, handle: Callable[..., T], *arguments: object) -> T:
        """Call a handler in a handler thread."""
        return await self._handlers.run(handle, *arguments)

    async def run_steps(self, caller: Caller, steps: Steps[T]) -> T:
        """Run an operation of the client in a request thread."""
        return await self._requests.run(run, caller, steps)

    def run_blocking(self) -> None:
        """Run handlers in this thread until the loop ends, then raise its error, if any."""
        context = contextvars.copy_context()
        threading.Thread(target=context.run, args=(self._run_event_loop,), name="regent", daemon=True).start()
        self._handlers.serve()
        if self._error:
            raise self._error

    def _run_event_loop(self) -> None:
        try:
            with asyncio.Runner(loop_factory=lambda: self._event_loop) as runner:
                runner.run(self.run())
        except BaseException as error:
            self._error = self._error or error
        finally:
            self._requests.close()
            self._handlers.close()

    def _exit(self, error: BaseException) -> None:
        """Release the leased messages before the error reaches the caller. A second Ctrl-C does not wait."""
        if self._error and isinstance(error, KeyboardInterrupt):
            raise error
        self._error = self._error or error
        with contextlib.suppress(RuntimeError):  # the loop has already ended
            self._event_loop.call_soon_threadsafe(self.cancel)
