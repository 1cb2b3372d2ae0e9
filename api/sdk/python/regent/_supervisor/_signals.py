"""Handles SIGINT and SIGTERM while a worker runs."""

import asyncio
import contextlib
import logging
import os
import signal
import sys
import threading
import time
from collections.abc import Iterator
from types import FrameType
from typing import Any, cast

# Signals within this time count as one. A wrapper such as npm or timeout forwards a signal that the whole process
# group has already received.
_SAME_SIGNAL_TIME = 0.2
_NUMBERS = (signal.SIGINT, signal.SIGTERM)
_EXIT_TIME = 5  # how long the application has to end a process in which handlers may still be running

_log = logging.getLogger("regent")


class Signals:
    """Records the first two signals. The worker polls it, because a signal handler must not take the worker's locks."""

    first: float | None = None
    second: float | None = None
    handled = False
    _number: int | None = None  # of the first

    @contextlib.contextmanager
    def handle(self) -> Iterator[None]:
        """Replace the signal handlers, and restore them afterwards.

        If the worker shares its event loop, as in the lifespan of a web server, the handler that it has replaced then
        receives the signal. Any earlier, the server could end the process or cancel the worker during its grace period.

        An event loop's add_signal_handler is not used, because it cannot restore a handler, and because its callbacks
        do not run while the loop is blocked.
        """
        if threading.current_thread() is not threading.main_thread():
            _log.warning("regent: only the main thread can handle signals; pass no_signals=True and use stop")
            yield
            return
        self.handled, shares_loop = True, _loop_has_other_tasks()
        handlers = [_Handler.join(number, self) for number in _NUMBERS]
        try:
            yield
        finally:
            for handler in [handler for handler in handlers if handler.leave(self)]:
                if shares_loop and handler.number == self._number:
                    handler.pass_on()

    def record(self, number: int) -> None:
        now = time.monotonic()
        if self.first is None:
            self.first, self._number = now, number
        elif self.second is None and now - self.first > _SAME_SIGNAL_TIME:
            self.second = now
            exit_soon()


class _Handler:
    """The handler of one signal. The workers of a process share it, so that all stop and can end in any order."""

    def __init__(self, number: int, previous: Any):
        self.number, self._previous, self._pid = number, previous, os.getpid()
        self._workers: list[Signals] = []

    @classmethod
    def join(cls, number: int, worker: Signals) -> _Handler:
        handler: Any = signal.getsignal(number) or signal.SIG_DFL  # None is a handler that Python has not installed
        if not (isinstance(handler, cls) and handler._in_use()):
            handler = cls(number, handler._previous if isinstance(handler, cls) else handler)
        handler._workers.append(worker)
        signal.signal(number, handler)
        return cast(_Handler, handler)

    def leave(self, worker: Signals) -> bool:
        """Report whether the previous handler is restored. One that the application has installed meanwhile stays."""
        self._workers.remove(worker)
        current: object = signal.getsignal(self.number)
        if restore := current is self and not self._workers:
            signal.signal(self.number, self._previous)
        return restore

    def pass_on(self) -> None:
        """Call the previous handler unless it is Python's own, which would turn a clean stop into an error."""
        owner = getattr(getattr(self._previous, "func", None), "__self__", None)
        default = self._previous is signal.default_int_handler or isinstance(owner, asyncio.Runner)
        if callable(self._previous) and not default:
            self._previous(self.number, None)

    def _in_use(self) -> bool:
        return bool(self._workers) and os.getpid() == self._pid

    def __call__(self, number: int, _: FrameType | None) -> None:
        if self._in_use():
            for worker in self._workers:
                worker.record(number)
        else:  # C code has forked without Python's hooks, or the application has restored this too late
            signal.signal(number, self._previous)
            signal.raise_signal(number)


class _Fork(threading.local):
    """Restores the previous handlers in a fork. Ours cannot run during a call of C code, so terminate would not end it.

    The signals are blocked until then, because Python discards those that arrive first.
    """

    _blocked: frozenset[int] = frozenset()

    def block(self) -> None:
        numbers = frozenset(handler.number for handler in _installed())
        self._blocked = numbers - signal.pthread_sigmask(signal.SIG_BLOCK, numbers)

    def unblock(self) -> None:
        signal.pthread_sigmask(signal.SIG_UNBLOCK, self._blocked)

    def restore(self) -> None:
        try:
            for handler in _installed():
                signal.signal(handler.number, handler._previous)
        finally:
            self.unblock()


def _installed() -> list[_Handler]:
    handlers: list[object] = [signal.getsignal(number) for number in _NUMBERS]
    return [handler for handler in handlers if isinstance(handler, _Handler)]


if hasattr(os, "register_at_fork"):
    _fork = _Fork()
    os.register_at_fork(before=_fork.block, after_in_parent=_fork.unblock, after_in_child=_fork.restore)


def _loop_has_other_tasks() -> bool:
    try:
        return len(asyncio.all_tasks()) > 1
    except RuntimeError:  # no loop is running
        return False


def exit_soon(at_least: float = 0) -> None:
    """End the process unless the application does. Python would wait for the threads and tasks of a handler."""

    def announce() -> None:
        _log.warning("regent: the process has not ended after its worker, exiting")
        sys.stdout.flush()

    seconds = max(_EXIT_TIME, at_least)
    # Output can block, so the exit has a thread of its own.
    for timer in (threading.Timer(seconds - 0.2, announce), threading.Timer(seconds, os._exit, [1])):
        timer.daemon = True
        timer.start()
