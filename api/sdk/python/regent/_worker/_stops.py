"""Watches the stop events of all workers of a process.

An event loop cannot await a threading.Event. One thread polls them all, so that an idle worker never wakes up.
"""

import contextlib
import os
import threading
import time
from collections.abc import Callable, Iterator

_INTERVAL = 0.05

Check = Callable[[], None]


class _Poller:
    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._checks: set[Check] = set()
        self._running = False

    def add(self, check: Check) -> None:
        with self._lock:
            if not self._running:
                threading.Thread(target=self._run, name="regent", daemon=True).start()
                self._running = True
            self._checks.add(check)

    def remove(self, check: Check) -> None:
        self._checks.discard(check)

    def _run(self) -> None:
        while self._run_checks():
            time.sleep(_INTERVAL)

    def _run_checks(self) -> bool:
        with self._lock:
            self._running = bool(checks := self._checks.copy())
        for check in checks:
            check()
        return bool(checks)


_pollers: dict[int, _Poller] = {}  # by process id, because a fork copies neither threads nor free locks


@contextlib.contextmanager
def watching(is_set: Callable[[], bool], then: Callable[[Exception | None], None]) -> Iterator[None]:
    """Call then once, in another thread, when is_set is true or raises an error."""

    def check() -> None:
        failure = None
        try:
            if not is_set():
                return
        except Exception as error:
            failure = error
        poller.remove(check)
        then(failure)

    poller = _pollers.setdefault(os.getpid(), _Poller())
    poller.add(check)
    try:
        yield
    finally:
        poller.remove(check)
