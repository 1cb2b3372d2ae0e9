"""Finds the connection of a step's transaction, and refuses one that would not commit the step by itself."""

import contextlib
import operator
import sys
from collections.abc import Callable, Iterator
from typing import Any

from .._core._statement import Operation, Statement
from ._drivers import _IDLE, _is

# The attribute that leads from a library's transaction to its session or connection.
_HANDLES = {
    "psycopg.Transaction": "connection",
    "psycopg.AsyncTransaction": "connection",
    "asyncpg.transaction.Transaction": "_connection",
    "sqlalchemy.engine.Transaction": "connection",
    "sqlalchemy.orm.SessionTransaction": "session",
    "sqlalchemy.ext.asyncio.AsyncTransaction": "connection",
    "sqlalchemy.ext.asyncio.AsyncSessionTransaction": "session",
}

# These take a connection of their own, and commit unless they raise an error.
_COMMITTING = (
    ("sqlalchemy.engine", "Engine.begin"),
    ("sqlalchemy.orm", "sessionmaker.begin"),
    ("sqlalchemy.ext.asyncio", "AsyncEngine.begin"),
    ("sqlalchemy.ext.asyncio", "async_sessionmaker.begin"),
    ("psycopg_pool", "ConnectionPool.connection"),
    ("psycopg_pool", "AsyncConnectionPool.connection"),
    ("django.db.transaction", "atomic"),
)

_NESTED = "a step with transaction cannot run inside another transaction"


def require_outermost(transaction: object) -> None:
    """Check the function that begins a transaction, before it is called."""
    if not callable(transaction):
        raise TypeError(f"transaction must be a function, such as Session.begin, not {type(transaction).__name__}")
    if isinstance(transaction, contextlib.ContextDecorator | contextlib.AsyncContextDecorator):
        raise TypeError("transaction must be a function, such as pool.connection, not the result of calling one")
    if _in_transaction(getattr(transaction, "__self__", None)):
        raise ValueError(_NESTED)


def is_sure_to_commit(transaction: Any) -> bool:
    """Report whether it is a library's own function, and not one that may make a savepoint or end with a rollback."""
    if (options := getattr(getattr(transaction, "__self__", None), "kw", None)) is not None:  # of a sessionmaker
        bind = options.get("bind")
        if not (_is(bind, "sqlalchemy.engine.Engine") or _is(bind, "sqlalchemy.ext.asyncio.AsyncEngine")):
            return False
    function = getattr(transaction, "__func__", transaction)
    for module, path in _COMMITTING:
        with contextlib.suppress(AttributeError):  # the library has not been imported
            if function is operator.attrgetter(path)(sys.modules.get(module)):
                return True
    return False


def check_manager(manager: object, is_async: bool) -> None:
    """Check what that function has returned, before it is entered."""
    if not hasattr(manager, "__aenter__" if is_async else "__enter__"):
        if hasattr(manager, "__enter__"):
            raise TypeError(
                "transaction is synchronous: call step in a thread, with asyncio.to_thread or sync_to_async"
            )
        if hasattr(manager, "__aenter__"):
            raise TypeError("transaction is asynchronous: use await astep")
        raise TypeError(f"transaction must return a context manager, not {type(manager).__name__}")
    if _in_transaction(_django_connection(manager) or manager):
        raise ValueError(_NESTED)


def handle_of(manager: object, entered: object) -> Any:
    """Return the handle for within, from a context manager and the value with which it has been entered."""
    source = manager if entered is None else entered
    if (connection := _django_connection(source)) is not None:
        return connection
    handle = next((getattr(source, attribute) for name, attribute in _HANDLES.items() if _is(source, name)), entered)
    if handle is None:
        raise TypeError("the context manager of transaction must yield its session or connection")
    commits_each = _is(handle, "asyncpg.Connection") or getattr(handle, "autocommit", None) is True
    # psycopg2 begins the transaction of a "with" block only at its first statement.
    if commits_each and not _in_transaction(handle) and not _is(handle, "psycopg2.extensions.connection"):
        raise ValueError("transaction has not begun a transaction: use that of the connection, connection.transaction")
    return handle


def begin(handle: object) -> Operation[None]:
    """Begin the transaction of a psycopg connection, which would otherwise wait for its first statement.

    A block of connection.transaction() in the step's function then makes a savepoint, instead of committing by itself.
    """
    is_psycopg = _is(handle, "psycopg.BaseConnection") or _is(handle, "psycopg2.extensions.connection")
    if is_psycopg and not _in_transaction(handle):
        yield Statement("SHOW transaction_isolation", ())  # unlike a query, it still allows SET TRANSACTION


@contextlib.contextmanager
def at_first_use(handle: Any, begin: Callable[[Any], None]) -> Iterator[bool]:
    """Call begin with the connection that a session of SQLAlchemy takes during the block. Yield whether it may.

    Until a session has its connection, the application can choose that, and its schemas and isolation level. The other
    libraries have their connection from the start, and apply a later setting or refuse it with an error.
    """
    if _is(handle, "sqlalchemy.orm.scoped_session") or _is(handle, "sqlalchemy.ext.asyncio.async_scoped_session"):
        handle = handle()
    session = handle.sync_session if _is(handle, "sqlalchemy.ext.asyncio.AsyncSession") else handle
    if not _is(session, "sqlalchemy.orm.Session") or _has_connection(session):
        yield False
        return
    has_begun, errors = False, list[Exception]()

    def after_begin(_session: object, _transaction: object, connection: Any) -> None:
        nonlocal has_begun
        if not has_begun and _is_default(session, connection):
            has_begun = True
            try:
                begin(connection)
            except Exception as error:
                errors.append(error)
                raise

    event = sys.modules["sqlalchemy.event"]
    event.listen(session, "after_begin", after_begin)
    try:
        yield True
    finally:
        event.remove(session, "after_begin", after_begin)
        if errors:  # the function may have caught or wrapped it
            raise errors.pop()


def _has_connection(session: Any) -> bool:
    """SQLAlchemy has no public way to ask. If the attribute disappears, the record begins at once."""
    transaction = session.get_transaction()
    return transaction is not None and bool(getattr(transaction, "_connections", True))


def _is_default(session: Any, connection: Any) -> bool:
    """Report whether a connection is the one in which the drivers run Regent's statements."""
    try:
        binds = {session.get_bind()}
    except sys.modules["sqlalchemy.exc"].UnboundExecutionError:
        binds = set(getattr(session, "binds", {}).values())
    return len(binds) == 1 and binds.pop().engine is connection.engine


@contextlib.contextmanager
def kept_open(handle: object, refuse: Callable[[], None]) -> Iterator[None]:
    """Call refuse if the block ends the handle's transaction. It may roll back before it raises an error of its own."""
    was_open = _in_transaction(handle)
    try:
        yield
    except Exception as error:
        if was_open and _is(error, "sqlalchemy.exc.InvalidRequestError") and "closed transaction" in str(error):
            refuse()
        raise
    if was_open and not _in_transaction(handle):
        refuse()


def _django_connection(manager: Any) -> Any:
    if not _is(manager, "django.db.transaction.Atomic"):
        return None
    return sys.modules["django.db.transaction"].get_connection(manager.using)


def _in_transaction(handle: Any) -> bool:
    if _is(handle, "django.db.backends.base.base.BaseDatabaseWrapper"):
        if handle.in_atomic_block:  # the transaction of a TestCase stands for none
            return not all(block._from_testcase for block in handle.atomic_blocks)
        return not handle.get_autocommit()
    if _is(handle, "psycopg.BaseConnection") or _is(handle, "psycopg2.extensions.connection"):
        return bool(handle.info.transaction_status != _IDLE)
    if _is(handle, "asyncpg.Connection"):
        return bool(handle.is_in_transaction())
    if _is(handle, "sqlalchemy.orm.scoped_session") or _is(handle, "sqlalchemy.ext.asyncio.async_scoped_session"):
        handle = handle()
    return hasattr(handle, "in_transaction") and bool(handle.in_transaction())  # SQLAlchemy
