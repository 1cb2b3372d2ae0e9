"""Deals with a missing schema in the application's transaction.

An embedded client with migrate installs it before its first call. Any other says how to install it.
"""

import asyncio
import contextlib
from collections.abc import Awaitable, Callable, Iterator
from typing import Any

from .._core._exchange import Caller
from .._core._statement import sqlstate
from .._core._types import RegentError
from .._embedding._embed import ChildTransport
from .._transport._clients import transport_of
from . import _drivers
from ._statements import Statement

# After a failed lookup such as that of to_regproc, the transaction could still miss the schema when it exists.
_HAS_SCHEMA = Statement(
    """
SELECT (count(*) > 0)::text
FROM pg_catalog.pg_proc AS p JOIN pg_catalog.pg_namespace AS n ON n.oid = p.pronamespace
WHERE n.nspname = 'queen' AND p.proname = CAST($1 AS text)::name""",
    ("push_many_v1",),
)

_NO_SCHEMA = (
    'the schema of the database is missing or too old; install or upgrade it with "regent migrate up", or start a '
    "worker that has migrate=True"
)


def synchronous(client: Caller | None, handle: object) -> Callable[[Statement], Any]:
    """Return the function that runs a statement in the transaction of handle, or raise TypeError."""
    execute, transport = _drivers.synchronous(handle), _unchecked(client)

    def with_schema(statement: Statement) -> Any:
        if transport and transport.may_lack_schema:
            transport.ensure_schema(execute(_HAS_SCHEMA) == "true")
        with _explaining():
            return execute(statement)

    return with_schema


def asynchronous(client: Caller | None, handle: object) -> Callable[[Statement], Awaitable[Any]]:
    """Do the same as synchronous for asyncio."""
    execute, transport = _drivers.asynchronous(handle), _unchecked(client)

    async def with_schema(statement: Statement) -> Any:
        if transport and transport.may_lack_schema:
            await asyncio.to_thread(transport.ensure_schema, await execute(_HAS_SCHEMA) == "true")
        with _explaining():
            return await execute(statement)

    return with_schema


@contextlib.contextmanager
def _explaining() -> Iterator[None]:
    try:
        yield
    except Exception as error:
        if sqlstate(error) not in ("3F000", "42883"):  # no such schema or function
            raise
        raise RegentError(_NO_SCHEMA, 501, "unsupported") from error


def _unchecked(client: Caller | None) -> ChildTransport | None:
    transport = transport_of(client.rest._client) if client else None
    return transport if isinstance(transport, ChildTransport) and transport.may_lack_schema else None
