"""Keeps the connections that Django retains with CONN_MAX_AGE within max_running. It never imports Django.

A connection belongs to its thread, and a worker has more threads than slots: async tasks and those that run one job at
a time do not share the threads of the others. A call that would exceed the limit closes those of an idle thread first.
"""

import contextlib
import random
import threading
from typing import Any

from .._core._pool import Pool

_CLOSE_TIME = 1  # how long a call waits for another thread to close its connections

_current = threading.local()


class ConnectionLimit:
    """Counts the threads of one worker that may have connections."""

    def __init__(self, limit: int):
        self.limit = limit
        self.lock = threading.Lock()
        self.busy: set[_Holder] = set()
        self.idle: set[_Holder] = set()


class _Holder:
    """A thread that has made a call."""

    def __init__(self, limit: ConnectionLimit, pool: Pool | None):
        self.limit, self.pool, self.thread = limit, pool, threading.get_ident()
        self.lock = threading.Lock()
        self.kept: list[Any] = []  # its connections, only while it is idle

    def close(self) -> None:
        if self.pool and threading.get_ident() != self.thread:
            return  # the application has chosen the thread for all asynchronous calls, so another may be using it
        with self.lock:
            for connection in self.kept:
                connection.inc_thread_sharing()
                with contextlib.suppress(Exception):  # Django forgets the connection in any case
                    connection.close()
                connection.dec_thread_sharing()
            self.kept = []


def begin_call(limit: ConnectionLimit, pool: Pool | None) -> None:
    """Make room for this thread's connections. A thread that may be used between calls closes its own, through pool."""
    forget_thread()
    holder = _current.holder = _Holder(limit, pool)
    with limit.lock:
        limit.busy.add(holder)
        excess = min(len(limit.busy) + len(limit.idle) - limit.limit, len(limit.idle))
        # A pool uses its threads in turn, so the one that has been idle for longest is often the next.
        others = random.sample(list(limit.idle), excess) if excess > 0 else []
        limit.idle.difference_update(others)
    for other in others:
        if other.pool:
            with contextlib.suppress(TimeoutError):
                other.pool.submit(other.close).result(_CLOSE_TIME)
        else:
            other.close()


def end_call(connections: list[Any]) -> None:
    """Record the connections that this thread has left open, or close them if the other threads have enough."""
    if holder := getattr(_current, "holder", None):
        limit, holder.kept = holder.limit, connections
        with limit.lock:
            limit.busy.discard(holder)
            if connections and len(limit.busy) + len(limit.idle) < limit.limit:
                limit.idle.add(holder)
                return
        holder.close()


def forget_thread() -> None:
    """Keep other threads from closing this one's connections."""
    if holder := vars(_current).pop("holder", None):
        with holder.lock, holder.limit.lock:
            holder.kept = []
            holder.limit.busy.discard(holder)
            holder.limit.idle.discard(holder)
