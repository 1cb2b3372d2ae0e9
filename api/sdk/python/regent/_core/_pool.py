"""Daemon threads that run blocking calls for an event loop."""

import asyncio
import collections
import contextvars
import functools
import math
import queue
import threading
from collections.abc import Callable
from concurrent.futures import Future
from typing import Any

from ._waiting import Interrupted

# Python runs signal handlers in the main thread, but does not wake it for a signal that has reached another thread, or
# that has come just before it began to wait.
_SIGNAL_INTERVAL = 0.5

type _Then[T] = Callable[[T | None, BaseException | None], None]


class Pool:
    """Unlike ThreadPoolExecutor, it can use the calling thread and works after the main thread has ended.

    on_exit receives an error such as SystemExit in place of the call's receiver. Added threads end with at_end.
    """

    def __init__(
        self,
        threads: int,
        on_exit: Callable[[BaseException], None] | None = None,
        at_end: Callable[[], None] = lambda: None,
    ):
        self._calls: queue.SimpleQueue[tuple[Callable[[], Any], _Then[Any]] | None] = queue.SimpleQueue()
        self._on_exit, self._at_end = on_exit, at_end
        self._leaving: set[int] = set()  # the threads that take no further call
        for _ in range(threads):
            self._add_thread()

    def _add_thread(self) -> None:
        def main() -> None:
            self.serve()
            self._at_end()

        threading.Thread(target=main, name="regent", daemon=True).start()

    def start[T](self, function: Callable[[], T], then: _Then[T]) -> None:
        """Call function in a thread, and then pass on its result and its error in the same thread."""
        self._calls.put((function, then))

    def submit[T](self, function: Callable[[], T]) -> Future[T]:
        """Do the same as start with a future, as an executor does."""
        future: Future[Any] = Future()

        def then(result: T | None, error: BaseException | None) -> None:
            if future.done():
                return
            if isinstance(error, StopIteration):  # an asyncio future cannot hold it
                error = RuntimeError(f"the function raised {error!r}").with_traceback(error.__traceback__)
            future.set_result(result) if error is None else future.set_exception(error)

        self.start(lambda: function() if future.set_running_or_notify_cancel() else None, then)
        return future

    async def run[T](self, function: Callable[..., T], *args: Any, **kwargs: Any) -> T:
        call = functools.partial(contextvars.copy_context().run, function, *args, **kwargs)
        return await asyncio.wrap_future(self.submit(call))

    def serve(self) -> None:
        """Run calls in this thread until the pool is closed."""
        thread = threading.get_ident()
        timeout = _SIGNAL_INTERVAL if thread == threading.main_thread().ident else None
        while thread not in self._leaving:
            call = None
            try:
                if (call := self._calls.get(timeout=timeout)) is None:
                    return self.close()  # for the next thread
                _complete(*call)
            except queue.Empty:
                continue
            except BaseException as error:  # KeyboardInterrupt, SystemExit, or an error of a signal handler
                if self._on_exit:
                    self._on_exit(error)
                if call:  # perhaps for the second time
                    call[1](None, Interrupted(repr(error)) if self._on_exit else error)
        self._leaving.remove(thread)

    def close(self) -> None:
        self._calls.put(None)


class GrowingPool(Pool):
    """A pool that adds a thread whenever all are busy, so that no call waits for another.

    idle is the number of existing threads that will call serve. While it has added more than keep threads, one ends
    after each call.
    """

    def __init__(
        self,
        on_exit: Callable[[BaseException], None],
        at_end: Callable[[], None] = lambda: None,
        idle: int = 0,
        keep: float = math.inf,
    ):
        super().__init__(0, on_exit, at_end)
        self._idle = [None] * idle  # an element for each idle thread; a Semaphore takes as long as a short call
        self._keep, self._added, self._counting = keep, 0, threading.Lock()

    def start[T](self, function: Callable[[], T], then: _Then[T]) -> None:
        def release(result: T | None, error: BaseException | None) -> None:
            if not (self._added > self._keep and self._leave()):
                self._idle.append(None)
            then(result, error)

        try:
            self._idle.pop()
        except IndexError:
            with self._counting:
                self._added += 1
            self._add_thread()
        super().start(function, release)

    def _leave(self) -> bool:
        """Have this thread end after its call, unless another has just done so in its place."""
        with self._counting:
            if self._added <= self._keep:
                return False
            self._added -= 1
        self._leaving.add(threading.get_ident())
        return True


def _complete[T](function: Callable[[], T], then: _Then[T]) -> None:
    try:
        result = function()
    except Exception as error:
        then(None, error)
    else:
        then(result, None)


class Inbox:
    """Runs callbacks from other threads on an event loop, with one wake-up for all that are waiting.

    A wake-up is a system call, which makes its thread give up the interpreter lock.
    """

    def __init__(self, loop: asyncio.AbstractEventLoop):
        self._loop = loop
        self._callbacks: collections.deque[Callable[[], None]] = collections.deque()
        self._woken = False

    def put(self, callback: Callable[[], None]) -> None:
        self._callbacks.append(callback)
        try:
            if not self._woken:
                self._woken = True
                self._loop.call_soon_threadsafe(self._run)
        except BaseException:  # Ctrl-C, after which the pool puts the callback again
            self._woken = False
            if not self._loop.is_closed():  # an abandoned call can outlive the event loop
                raise

    def _run(self) -> None:
        self._woken = False  # first, so that no callback is added unnoticed
        while self._callbacks:
            self._callbacks.popleft()()
