"""Pushes messages inside a psycopg transaction, without a client."""

import inspect
from collections.abc import Mapping
from typing import Any, Protocol

from .._core._steps import drive, drive_async
from .._core._types import Item
from ._statements import Pushed, Statement, encode_messages, push


class Connection(Protocol):
    """The part of a psycopg connection or cursor that this module uses."""

    def execute(self, query: Any, params: Any, /) -> Any:
        """Run a statement and return its cursor."""


def push_in_transaction(connection: Connection, queue: str, *items: Item) -> list[Pushed]:
    """Push messages inside a psycopg transaction on Regent's database. They commit or roll back with it.

    Takes a connection or a cursor. Errors are the driver's and are not retried. Regent.within works with more
    libraries, checks that there is a transaction, and runs the push middleware.
    """
    if inspect.iscoroutinefunction(connection.execute):
        raise TypeError("connection is asynchronous: use push_in_transaction_async")

    def execute(statement: Statement) -> Any:
        # A cursor may return None.
        cursor: Any = connection.execute(statement.sql_with("%s"), statement.arguments) or connection
        return _value(cursor.fetchone())

    return drive(push(queue, encode_messages(queue, items)), execute)


async def push_in_transaction_async(connection: Connection, queue: str, *items: Item) -> list[Pushed]:
    """Do the same as push_in_transaction on an asynchronous connection or cursor."""

    async def execute(statement: Statement) -> Any:
        cursor = await connection.execute(statement.sql_with("%s"), statement.arguments)
        return _value(await cursor.fetchone())

    return await drive_async(push(queue, encode_messages(queue, items)), execute)


def _value(row: Any) -> Any:
    return row["pushed"] if isinstance(row, Mapping) else row[0]
