"""Handles SIGINT and SIGTERM while a worker runs."""

import contextlib
import logging
import os
import signal
import sys
import threading
import time
from collections.abc import Iterator
from types import FrameType
from typing import Any

# Signals within this time count as one. A wrapper such as npm or timeout forwards a signal that the whole process
# group has already received.
_SAME_SIGNAL_TIME = 0.2
_EXIT_TIME = 5  # how long the application has to end a process in which handlers may still be running

_log = logging.getLogger("regent")


class Signals:
    """Records the first two signals. The worker polls it, because a signal handler must not take the worker's locks."""

    first: float | None = None
    second: float | None = None
    handled = False

    @contextlib.contextmanager
    def handle(self) -> Iterator[None]:
        """Replace the signal handlers, and restore them afterwards.

        An event loop's add_signal_handler is not used, because it cannot restore a handler, and because its callbacks
        do not run while the loop is blocked.
        """
        if threading.current_thread() is not threading.main_thread():
            _log.warning("regent: only the main thread can handle signals; pass no_signals=True and use stop")
            yield
            return
        pid = os.getpid()
        # getsignal returns None for a handler that Python has not installed.
        previous: dict[int, Any] = {n: signal.getsignal(n) or signal.SIG_DFL for n in (signal.SIGINT, signal.SIGTERM)}

        def on_signal(number: int, _: FrameType | None) -> None:
            if os.getpid() == pid:
                self._record()
            else:  # a handler has forked, and may be terminating its child
                signal.signal(number, previous[number])
                signal.raise_signal(number)

        self.handled = True
        try:
            for number in previous:
                signal.signal(number, on_signal)
            yield
        finally:
            for number, handler in previous.items():
                signal.signal(number, handler)

    def _record(self) -> None:
        now = time.monotonic()
        if self.first is None:
            self.first = now
        elif self.second is None and now - self.first > _SAME_SIGNAL_TIME:
            self.second = now
            exit_soon()


def exit_soon() -> None:
    """End the process unless the application does. Python would wait for the threads and tasks of a handler."""

    def announce() -> None:
        _log.warning("regent: the process has not ended after its worker, exiting")
        sys.stdout.flush()

    # Output can block, so the exit has a thread of its own.
    for timer in (threading.Timer(_EXIT_TIME - 0.2, announce), threading.Timer(_EXIT_TIME, os._exit, [1])):
        timer.daemon = True
        timer.start()
