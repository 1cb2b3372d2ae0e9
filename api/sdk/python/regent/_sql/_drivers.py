"""Runs a statement with the database library that a handle belongs to.

Libraries are looked up in sys.modules. One that the application has not imported cannot have made the handle.
"""

import functools
import sys
from collections.abc import Awaitable, Callable, Mapping
from typing import Any, NamedTuple

from ._statements import Statement

_IDLE = 0  # libpq's status of a connection that is not in a transaction


def _outside(remedy: str) -> ValueError:
    return ValueError(f"the handle given to within is not in a transaction: {remedy}")


def _require_postgresql(name: str) -> None:
    if name != "postgresql":
        raise TypeError(f"within needs a connection to Regent's PostgreSQL database, not to {name}")


def _connection_of(handle: Any) -> Any:
    return handle if hasattr(handle, "cursor") else handle.connection


def _needs_sync(connection: Any) -> bool:
    """Report whether a psycopg pipeline hides if there is a transaction. A nested pipeline block synchronizes it."""
    return bool(connection.autocommit and connection.info.pipeline_status)


def _psycopg_cursor(connection: Any, statement: Statement) -> tuple[Any, str]:
    """Return a new cursor, so that the results of the application's own are kept, and the SQL for it."""
    if connection.autocommit and connection.info.transaction_status == _IDLE:
        raise _outside("use it inside connection.transaction()")
    cursor = connection.cursor(row_factory=sys.modules["psycopg.rows"].tuple_row)
    raw = _is(cursor, "psycopg.RawCursor") or _is(cursor, "psycopg.AsyncRawCursor")
    return cursor, statement.sql if raw else statement.sql_with("%s")


def _psycopg(handle: Any, statement: Statement) -> Any:
    connection = _connection_of(handle)
    if _needs_sync(connection):
        with connection.pipeline():
            pass
    cursor, sql = _psycopg_cursor(connection, statement)
    with cursor:
        cursor.execute(sql, statement.arguments)
        return cursor.fetchone()[0]


async def _psycopg_async(handle: Any, statement: Statement) -> Any:
    connection = _connection_of(handle)
    if _needs_sync(connection):
        async with connection.pipeline():
            pass
    cursor, sql = _psycopg_cursor(connection, statement)
    async with cursor:
        await cursor.execute(sql, statement.arguments)
        return (await cursor.fetchone())[0]


def _psycopg2(handle: Any, statement: Statement) -> Any:
    connection = _connection_of(handle)
    if connection.async_:
        raise TypeError("within cannot use an asynchronous psycopg2 connection: use psycopg 3 or asyncpg")
    with connection.cursor(cursor_factory=sys.modules["psycopg2.extensions"].cursor) as cursor:
        if connection.autocommit and connection.get_transaction_status() == _IDLE:
            cursor.execute("SELECT")  # inside "with connection", only the first statement begins the transaction
            if connection.get_transaction_status() == _IDLE:
                raise _outside('use it inside "with connection", or turn autocommit off')
        cursor.execute(statement.sql_with("%s"), statement.arguments)
        return cursor.fetchone()[0]


async def _asyncpg(connection: Any, statement: Statement) -> Any:
    if not connection.is_in_transaction():
        raise _outside("use it inside connection.transaction()")
    record = sys.modules["asyncpg"].Record
    return (await connection.fetchrow(statement.sql, *statement.arguments, record_class=record))[0]


class Autocommit(NamedTuple):
    """A connection of Django on which a statement may commit by itself."""

    connection: Any


def _django(connection: Any, statement: Statement, may_commit: bool = False) -> Any:
    _require_postgresql(connection.vendor)
    if not may_commit and not connection.in_atomic_block and connection.get_autocommit():
        raise _outside(f"use it inside transaction.atomic(using={connection.alias!r})")
    connection.validate_no_broken_transaction()
    with connection.cursor() as cursor:
        cursor.execute(statement.sql_with("%s"), statement.arguments)
        return cursor.fetchone()[0]


def _sqlalchemy(connection: Any, statement: Statement) -> Any:
    _require_postgresql(connection.dialect.name)
    # With this isolation level, begin() succeeds and in_transaction() is true although every statement commits.
    if getattr(connection.connection.dbapi_connection, "autocommit", False):
        raise _outside("its isolation level is AUTOCOMMIT; pass a Connection or Session with another one")
    sql = _sqlalchemy_text(statement.sql_with(r":argument\1"))
    arguments = {f"argument{number}": value for number, value in enumerate(statement.arguments, 1)}
    return connection.execute(sql, arguments).scalar_one()


@functools.cache
def _sqlalchemy_text(sql: str) -> Any:
    return sys.modules["sqlalchemy"].text(sql)


def _sqlalchemy_session(session: Any, statement: Statement) -> Any:
    if not session.in_transaction() and not getattr(session, "autobegin", True):
        raise _outside("use it inside session.begin()")
    connection = _session_connection(session)
    # zope.sqlalchemy rolls a session back unless it has seen a write of the ORM. It has no public way to ask whether
    # it manages a session, and marking any other would make it take that one over.
    zope = sys.modules.get("zope.sqlalchemy.datamanager")
    if zope and session in zope._SESSION_STATE:
        zope.mark_changed(session)
    return _sqlalchemy(connection, statement)


def _session_connection(session: Any) -> Any:
    """Return the connection of a session's default bind, or else of the only database in its binds."""
    try:
        return session.connection()
    except sys.modules["sqlalchemy.exc"].UnboundExecutionError as error:
        binds = set(getattr(session, "binds", {}).values())  # private before SQLAlchemy 2.1
        if len(binds) != 1:
            remedy = 'pass session.connection(bind_arguments={"bind": engine})'
            raise TypeError(f"within cannot tell which database of the session is Regent's: {remedy}") from error
    return session.connection(bind_arguments={"bind": binds.pop()})


_SYNCHRONOUS: dict[str, Callable[[Any, Statement], Any]] = {
    f"{__name__}.Autocommit": lambda handle, s: _django(handle.connection, s, may_commit=True),
    "psycopg.Connection": _psycopg,
    "psycopg.Cursor": _psycopg,
    "psycopg2.extensions.connection": _psycopg2,
    "psycopg2.extensions.cursor": _psycopg2,
    "django.utils.connection.ConnectionProxy": _django,
    "django.db.backends.base.base.BaseDatabaseWrapper": _django,
    "sqlalchemy.engine.Connection": _sqlalchemy,
    "sqlalchemy.orm.Session": _sqlalchemy_session,
    "sqlalchemy.orm.scoped_session": lambda scope, s: _sqlalchemy_session(scope(), s),
}

_ASYNCHRONOUS: dict[str, Callable[[Any, Statement], Awaitable[Any]]] = {
    "psycopg.AsyncConnection": _psycopg_async,
    "psycopg.AsyncCursor": _psycopg_async,
    "asyncpg.Connection": _asyncpg,
    "sqlalchemy.ext.asyncio.AsyncConnection": lambda connection, s: connection.run_sync(_sqlalchemy, s),
    "sqlalchemy.ext.asyncio.AsyncSession": lambda session, s: session.run_sync(_sqlalchemy_session, s),
    "sqlalchemy.ext.asyncio.async_scoped_session": lambda scope, s: scope().run_sync(_sqlalchemy_session, s),
}

# What to pass instead of an object that has no transaction of its own.
_INSTEAD = {
    "psycopg_pool.ConnectionPool": "a connection from pool.connection()",
    "psycopg_pool.AsyncConnectionPool": "a connection from pool.connection()",
    "psycopg2.pool.AbstractConnectionPool": "a connection from pool.getconn()",
    "asyncpg.Pool": "a connection from pool.acquire(), inside connection.transaction()",
    "django.db.utils.ConnectionHandler": "django.db.connection or connections[alias], inside transaction.atomic()",
    "sqlalchemy.engine.Engine": "a Session, or the Connection of engine.begin()",
    "sqlalchemy.ext.asyncio.AsyncEngine": "an AsyncSession, or the AsyncConnection of engine.begin()",
    "sqlalchemy.orm.sessionmaker": "the Session of its begin()",
    "sqlalchemy.ext.asyncio.async_sessionmaker": "the AsyncSession of its begin()",
}
_SUPPORTED = "a SQLAlchemy Session or Connection, django.db.connection, or a connection of psycopg, psycopg2 or asyncpg"


def synchronous(handle: object) -> Callable[[Statement], Any]:
    """Return the function that runs a statement in the transaction of handle, or raise TypeError."""
    if execute := _lookup(_SYNCHRONOUS, handle):
        return functools.partial(execute, handle)
    if _lookup(_ASYNCHRONOUS, handle):
        raise TypeError(
            f"{_type_name(handle)} is asynchronous: pass it to within of an AsyncRegent, or to within_async"
        )
    raise _unsupported(handle)


def asynchronous(handle: object) -> Callable[[Statement], Awaitable[Any]]:
    """Do the same as synchronous for asyncio."""
    if execute := _lookup(_ASYNCHRONOUS, handle):
        return functools.partial(execute, handle)
    if _lookup(_SYNCHRONOUS, handle):
        raise TypeError(f"{_type_name(handle)} is synchronous: pass it to within of a Regent, or to regent.within")
    raise _unsupported(handle)


def _unsupported(handle: object) -> TypeError:
    return TypeError(f"within cannot use {_type_name(handle)}: pass {_lookup(_INSTEAD, handle) or _SUPPORTED}")


def _lookup[F](table: Mapping[str, F], handle: object) -> F | None:
    return next((value for name, value in table.items() if _is(handle, name)), None)


def _is(handle: object, qualified_name: str) -> bool:
    module, _, name = qualified_name.rpartition(".")
    return isinstance(handle, getattr(sys.modules.get(module), name, ()))


def _type_name(handle: object) -> str:
    return f"{type(handle).__module__}.{type(handle).__qualname__}"
