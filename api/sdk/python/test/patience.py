"""Waits for conditions, for longer than a busy machine needs."""

import time
from collections.abc import Callable

PATIENCE = 120


def eventually(condition: Callable[[], object], what: Callable[[], str] = str) -> None:
    deadline = time.monotonic() + PATIENCE
    while not condition():
        assert time.monotonic() < deadline, what()
        time.sleep(0.05)
