"""Handler middleware for SQLAlchemy's scoped sessions.

regent = Regent(url, handler_middleware=[regent.sqlalchemy.handler_middleware(Session)])
"""

import contextlib
import inspect
import logging
from collections.abc import AsyncIterator, Iterator
from typing import TYPE_CHECKING, Any

from ._core._middleware import HandlerMiddleware

if TYPE_CHECKING:
    from sqlalchemy.ext.asyncio import async_scoped_session
    from sqlalchemy.orm import scoped_session

__all__ = ["handler_middleware"]

_log = logging.getLogger("regent")


def handler_middleware(sessions: scoped_session[Any] | async_scoped_session[Any]) -> HandlerMiddleware:
    """Return middleware that gives each call of a handler a new session, and closes it afterward.

    What the handler has not committed is rolled back. An async_scoped_session needs an async def handler, and a scope
    that concurrent calls do not share, such as asyncio.current_task.
    """
    if not hasattr(sessions, "registry") or not hasattr(sessions, "remove"):
        raise TypeError(f"sessions must be a scoped_session or async_scoped_session, not {type(sessions).__name__}")
    scope = _async_scope if inspect.iscoroutinefunction(sessions.remove) else _scope
    return lambda _: scope(sessions)


@contextlib.contextmanager
def _scope(sessions: Any) -> Iterator[None]:
    with _emptied(sessions.registry):
        try:
            yield
        finally:
            with _logging_errors():
                sessions.remove()


@contextlib.asynccontextmanager
async def _async_scope(sessions: Any) -> AsyncIterator[None]:
    with _emptied(sessions.registry):
        try:
            yield
        finally:
            with _logging_errors():
                await sessions.remove()


@contextlib.contextmanager
def _emptied(registry: Any) -> Iterator[None]:
    """Set aside the session of consume's caller, if it is in the same scope."""
    outer = registry() if registry.has() else None
    registry.clear()
    try:
        yield
    finally:
        registry.clear()  # remove does not get this far if the connection is lost
        if outer is not None:
            registry.set(outer)


@contextlib.contextmanager
def _logging_errors() -> Iterator[None]:
    try:
        yield
    except Exception:  # what the handler has committed stands, and so does its own error
        _log.exception("regent: a session of SQLAlchemy could not be closed")
