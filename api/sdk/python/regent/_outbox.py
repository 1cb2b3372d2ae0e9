"""Pushes messages inside the application's own database transaction."""

import inspect
import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Protocol

from ._types import Item

_STATEMENT = """
SELECT coalesce(json_agg(json_build_array(status, message_id, transaction_id, partition, "offset") ORDER BY item),
                '[]')::text AS pushed
FROM queen.push_many_v1(%s, %s::text[]::json[], %s::text[], %s::text[], %s::text[])"""


class Connection(Protocol):
    """The part of a psycopg connection or cursor that this module uses."""

    def execute(self, query: Any, params: Any, /) -> Any:
        """Run a statement and return its cursor."""


@dataclass(frozen=True)
class Pushed:
    """The result for one item. status is "queued", or "duplicate" with the original's id and offset."""

    status: str
    message_id: str
    transaction_id: str
    partition: str
    offset: int


def push_in_transaction(connection: Connection, queue: str, *items: Item) -> list[Pushed]:
    """Push messages inside a psycopg transaction on Regent's database. They commit or roll back with it.

    Takes a connection or a cursor. Errors are the driver's and are not retried.
    """
    if inspect.iscoroutinefunction(connection.execute):
        raise TypeError("connection is asynchronous: use push_in_transaction_async")
    cursor: Any = connection.execute(_STATEMENT, _parameters(queue, items)) or connection  # a cursor may return None
    return _results(cursor.fetchone())


async def push_in_transaction_async(connection: Connection, queue: str, *items: Item) -> list[Pushed]:
    """Do the same as push_in_transaction on an asynchronous connection or cursor."""
    cursor = await connection.execute(_STATEMENT, _parameters(queue, items))
    return _results(await cursor.fetchone())


def _parameters(queue: str, items: Sequence[Item]) -> tuple[object, ...]:
    return (
        queue,
        [json.dumps(item.value, ensure_ascii=False, allow_nan=False, separators=(",", ":")) for item in items],
        ["Default" if item.partition is None else item.partition for item in items],
        [item.id or None for item in items],
        [item.key for item in items],
    )


def _results(row: Any) -> list[Pushed]:
    return [Pushed(*fields) for fields in json.loads(row["pushed"] if isinstance(row, Mapping) else row[0])]
