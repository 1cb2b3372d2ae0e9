"""Treats Django's database connections in a handler call as Django does in a request. It never imports Django."""

import contextlib
import functools
import logging
import re
import sys
from collections.abc import Awaitable, Callable
from typing import Any

from .._core._pool import Pool
from .._core._waiting import Interrupter
from . import _django_limit
from ._django_limit import ConnectionLimit

_LOST_STATES = ("08P01", "57P01", "57P02", "57P03")  # pgbouncer uses the first for its own errors
_MISUSE = re.compile("number of parameters|already in progress|pipeline")

_log = logging.getLogger("regent")


def loaded() -> bool:
    """Report whether the application has loaded and configured Django."""
    modules = sys.modules
    return (
        "django.db" in modules
        and hasattr(modules["django.db"], "close_old_connections")  # another thread may still be importing it
        and modules["django.conf"].settings.configured
    )


def begin_request(limit: ConnectionLimit | None = None, pool: Pool | None = None) -> list[Any]:
    """Prepare this thread's connections, and return those that are in a transaction.

    No call leaves a transaction open, so these belong to the caller of consume, as in a TestCase. Django's own
    close_old_connections would close them. For limit and pool, see _django_limit.begin_call.
    """
    held: list[Any] = []
    if not loaded():
        return held
    if limit:
        _django_limit.begin_call(limit, pool)
    for connection in _connections():
        autocommit = connection.settings_dict["AUTOCOMMIT"]
        if connection.in_atomic_block or (connection.connection is not None and connection.autocommit != autocommit):
            held.append(connection)
        else:
            connection.queries_log.clear()
            _close(connection.close_if_unusable_or_obsolete)
            # The database may have restarted. A user repeats a request that fails, but a job may have no retry.
            connection.health_check_enabled = True
    _check_pools()
    return held


def _check_pools() -> None:
    """Make Django's pools check a connection before they hand it out, unless the project has its own check."""
    connections = sys.modules["django.db"].connections
    with contextlib.suppress(Exception):  # a handler that uses such a database gets the same error
        for alias, settings in connections.settings.items():
            pool = getattr(connections[alias], "pool", None) if settings["OPTIONS"].get("pool") else None
            if pool is not None and hasattr(pool, "check_connection") and pool._check in (None, pool.check_connection):
                pool._check = functools.partial(_check_pooled, pool)


def _check_pooled(pool: Any, connection: object) -> None:
    try:
        pool.check_connection(connection)
    except Exception:
        pool.check()  # otherwise it finds the others one by one, and doubles its delay after each
        raise


def end_request(held: list[Any], limit: ConnectionLimit | None = None) -> None:
    """Close the other connections of this thread if they are broken, in a transaction or older than CONN_MAX_AGE."""
    kept = []
    for connection in _connections():
        if connection not in held:
            _close(connection.close_if_unusable_or_obsolete)
            if connection.in_atomic_block:  # it would never reconnect
                del sys.modules["django.db"].connections[connection.alias]
            elif connection.connection is not None:
                kept.append(connection)
    if limit:
        _django_limit.end_call(kept)


def end_thread() -> None:
    """Close the connections of a thread that is about to end."""
    _django_limit.forget_thread()
    for connection in _connections():
        _close(connection.close)


def is_lost_connection(error: BaseException | None) -> bool:
    """Report whether an error, or its cause, says that Django has lost or cannot open a connection to PostgreSQL."""
    if isinstance(error, ExceptionGroup):
        return any(map(is_lost_connection, error.exceptions))
    db, seen = sys.modules.get("django.db.utils"), set()
    while db and error is not None and id(error) not in seen:
        seen.add(id(error))
        wrapper, error = error, error.__cause__
        is_drivers = type(error).__module__.startswith("psycopg")
        if is_drivers and isinstance(wrapper, db.OperationalError | db.InterfaceError):
            if code := getattr(error, "sqlstate", None) or getattr(error, "pgcode", None):
                # As a mere error, class 08 concerns PostgreSQL's own connection to a foreign server.
                diagnostics: Any = getattr(error, "diag", None)
                is_fatal = (diagnostics.severity_nonlocalized or diagnostics.severity) == "FATAL"
                return code in _LOST_STATES or (code.startswith("08") and is_fatal)
            # The driver's own errors have no code, and libpq may have translated their text.
            if isinstance(wrapper, db.InterfaceError):  # misuse of a cursor is one too
                return "connection" in str(error)
            return not _MISUSE.search(str(error))
    return False


def _connections() -> list[Any]:
    try:
        return list(sys.modules["django.db"].connections.all(initialized_only=True)) if loaded() else []
    except sys.modules["django.core.exceptions"].ImproperlyConfigured:
        return []


def _close(close: Callable[[], None]) -> None:
    try:
        close()
    except Exception:  # the handler's work stands
        _log.exception("regent: a connection of Django could not be closed")


class AsyncRequests:
    """Gives each asynchronous call a thread for sync_to_async, in which the async ORM keeps its connections.

    By default all tasks share one thread, so a call would close the connection of another, and one that hangs would
    block all. Django's ASGI handler starts a thread for each request. These are reused instead, so that CONN_MAX_AGE
    applies, and are daemons. If the caller of consume has chosen a thread, as a TestCase does, asgiref prefers that.
    """

    def __init__(self, canceled: Interrupter):
        self._canceled = canceled
        self.idle: list[tuple[object, Pool]] = []  # the tasks of a worker with max_running share this list
        self.limit: ConnectionLimit | None = None  # and this, which their plain calls also use
        self._closed = False

    async def surround(self, work: Callable[[], Awaitable[None]], in_thread: Callable[[], None]) -> None:
        """Await work as a request, after calling in_thread in its thread."""
        from asgiref.sync import SyncToAsync, ThreadSensitiveContext, sync_to_async

        def begin() -> list[Any]:
            in_thread()
            return begin_request(self.limit, thread)

        key, thread = self._take() or (ThreadSensitiveContext(), Pool(1, at_end=end_thread))
        asgiref: Any = SyncToAsync
        asgiref.context_to_thread_executor[key] = thread
        if asgiref.thread_sensitive_context.get(None) is None:
            asgiref.thread_sensitive_context.set(key)
        failure = None
        try:
            held = await self._canceled.limit(sync_to_async(begin)())
            try:
                await work()
            except BaseException as error:  # inside a finally clause, asgiref would add its frames to the traceback
                failure = error
            await sync_to_async(end_request)(held, self.limit)
            if failure is not None:
                raise failure
        finally:
            del failure  # its traceback refers to this frame
            self.idle.append((key, thread))
            if self._closed:
                self.close()

    def _take(self) -> tuple[object, Pool] | None:
        try:
            return self.idle.pop()
        except IndexError:
            return None

    def close(self) -> None:
        """End the idle threads. A task that a handler has left behind then gets one from asgiref."""
        self._closed = True
        while taken := self._take():
            key, thread = taken
            sys.modules["asgiref.sync"].SyncToAsync.context_to_thread_executor.pop(key, None)
            thread.close()
