"""Installs the schema for an embedded client with migrate, if its first call is in the application's transaction."""

import asyncio
from collections.abc import Awaitable, Callable
from typing import Any

from .._core._steps import Caller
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


def synchronous(client: Caller | None, handle: object) -> Callable[[Statement], Any]:
    """Return the function that runs a statement in the transaction of handle, or raise TypeError."""
    execute = _drivers.synchronous(handle)
    if (transport := _unchecked(client)) is None:
        return execute

    def with_schema(statement: Statement) -> Any:
        if transport.may_lack_schema:
            transport.ensure_schema(execute(_HAS_SCHEMA) == "true")
        return execute(statement)

    return with_schema


def asynchronous(client: Caller | None, handle: object) -> Callable[[Statement], Awaitable[Any]]:
    """Do the same as synchronous for asyncio."""
    execute = _drivers.asynchronous(handle)
    if (transport := _unchecked(client)) is None:
        return execute

    async def with_schema(statement: Statement) -> Any:
        if transport.may_lack_schema:
            await asyncio.to_thread(transport.ensure_schema, await execute(_HAS_SCHEMA) == "true")
        return await execute(statement)

    return with_schema


def _unchecked(client: Caller | None) -> ChildTransport | None:
    transport = transport_of(client.rest._client) if client else None
    return transport if isinstance(transport, ChildTransport) and transport.may_lack_schema else None
