"""Relates the slots of a worker to Django's connections. It never imports Django."""

import contextlib
import inspect
import math
import sys
import threading
from typing import Any

from . import _django

_DEFAULT_POOL_SIZE = 4  # that of psycopg

# Django sets the time zone of each new connection itself.
_HAS_SESSION_STATE = """
SELECT EXISTS (SELECT FROM pg_cursors WHERE is_holdable)
    OR EXISTS (SELECT FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid())
    OR EXISTS (SELECT FROM pg_class WHERE relnamespace = pg_my_temp_schema())
    OR EXISTS (SELECT FROM pg_settings WHERE source = 'session' AND name <> 'TimeZone')
    OR EXISTS (SELECT FROM pg_listening_channels())"""

_without_slots: set[object] = set()  # the handlers that may hold a connection, but no slot
_resizing = threading.Lock()


def pool_size() -> float:
    """Return the number of connections that the smallest pool has left for other threads, or infinity."""
    sizes = [math.inf]
    for connection in _pooled():
        sizes.append(max(_configured_size(connection) - (connection.connection is not None), 1))
    return min(sizes)


def _configured_size(connection: Any) -> int:
    pool = connection.settings_dict["OPTIONS"]["pool"]
    options = {} if pool is True else pool
    return int(options.get("max_size") or options.get("min_size", _DEFAULT_POOL_SIZE))


def grow_pools(slots: int = 0) -> None:
    """Let each pool open as many connections as there can be handlers. Otherwise those of the reserve would fail."""
    with _resizing:
        for connection in _pooled():
            size = max(slots, _configured_size(connection)) + len(_without_slots)
            if (pool := connection._connection_pools.get(connection.alias)) and pool.max_size < size:
                pool.resize(pool.min_size, size)


def replace_connection(handler: object) -> None:
    """Make room in each pool for the job that gets the slot of a handler, which keeps its own connection."""
    _without_slots.add(handler)
    grow_pools()


def forget(handler: object) -> None:
    """Record that such a handler has a slot again, or has ended. The pools keep their size for the next one."""
    _without_slots.discard(handler)


def _pooled() -> list[Any]:
    if not _django.loaded():
        return []
    connections = sys.modules["django.db"].connections
    try:
        pooled = [connections[alias] for alias, entry in connections.settings.items() if entry["OPTIONS"].get("pool")]
    except sys.modules["django.core.exceptions"].ImproperlyConfigured:
        return []
    return [connection for connection in pooled if connection.vendor == "postgresql"]


def give_up_connections() -> bool:
    """Close this thread's connections unless the handler would notice, and report whether none is left open."""
    kept = False
    for connection in _django._connections():
        if connection.connection is not None and connection.vendor == "postgresql":
            if _is_needed(connection):
                kept = True
            else:
                connection.close()
    return not kept


def _is_needed(connection: Any) -> bool:
    with contextlib.suppress(Exception):  # the handler meets the error at its own next statement
        if connection.in_atomic_block or not connection.get_autocommit() or _has_cursor(connection):
            return True
        with connection.cursor() as cursor:
            cursor.execute(_HAS_SESSION_STATE)
            return bool(cursor.fetchone()[0])
    return True


def _has_cursor(connection: Any) -> bool:
    """Report whether a calling function has an open cursor of the connection in a variable."""
    wrapper, frame = sys.modules["django.db.backends.utils"].CursorWrapper, inspect.currentframe()
    while frame := frame and frame.f_back:
        for value in list(frame.f_locals.values()):
            # Unlike isinstance, this does not evaluate a lazy object.
            if issubclass(type(value), wrapper) and value.db is connection and not value.closed:
                return True
    return False
