"""Pushes messages inside the application's own database transaction."""

import inspect
import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Protocol

from ._encoding import encode_json, to_text
from ._items import copy_headers
from ._types import Item

_SELECT = """
SELECT coalesce(json_agg(json_build_array(status, message_id, transaction_id, partition, "offset") ORDER BY item),
                '[]')::text AS pushed
FROM """
_PUSH = _SELECT + "queen.push_many_v1(%s, %s::text[]::json[], %s::text[], %s::text[], %s::text[])"
# This is used only for items with headers, because an older database does not have the function.
_PUSH_HEADERS = (
    _SELECT + "queen.push_many_v2(%s, %s::text[]::json[], %s::text[], %s::text[], %s::text[], %s::text[]::jsonb[])"
)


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
    cursor: Any = connection.execute(*_statement(queue, items)) or connection  # a cursor may return None
    return _results(cursor.fetchone())


async def push_in_transaction_async(connection: Connection, queue: str, *items: Item) -> list[Pushed]:
    """Do the same as push_in_transaction on an asynchronous connection or cursor."""
    cursor = await connection.execute(*_statement(queue, items))
    return _results(await cursor.fetchone())


def _statement(queue: str, items: Sequence[Item]) -> tuple[str, tuple[object, ...]]:
    parameters = (
        queue,
        [encode_json(item.value).decode() for item in items],
        ["Default" if item.partition is None else to_text("partition", item.partition) for item in items],
        [to_text("id", item.id) or None for item in items],
        [to_text("key", item.key) for item in items],
    )
    headers = [encode_json(h).decode() if (h := copy_headers(item.headers)) else None for item in items]
    return (_PUSH_HEADERS, (*parameters, headers)) if any(headers) else (_PUSH, parameters)


def _results(row: Any) -> list[Pushed]:
    return [Pushed(*fields) for fields in json.loads(row["pushed"] if isinstance(row, Mapping) else row[0])]
