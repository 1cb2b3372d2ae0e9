"""Transactions over messages, keys and timers."""

from collections.abc import Mapping
from datetime import datetime
from typing import Any, Self

from ._core._encoding import to_text
from ._core._exchange import Caller, Exchange, Request, members
from ._core._headers import with_middleware
from ._core._items import encode_items, timer_headers
from ._core._types import Item, Message, Priority, RolledBack, stored_id
from ._operations._kv import expiry, numbers
from ._operations._output import request_reservation
from ._operations._timers import schedule_operation
from ._worker._own_ack import check_own_ack, note_own_ack
from .rest.models.popped_message import PoppedMessage
from .rest.models.transaction_result import TransactionResult


class Transaction:
    """Collects operations for a client's commit method. The arguments are those of the separate calls.

    A key-value write whose condition does not hold rolls the transaction back.
    """

    def __init__(self) -> None:
        self._body: dict[str, list[dict[str, Any]]] = {"operations": [], "kv": [], "timers": []}
        self._acked: list[PoppedMessage] = []

    def push(self, queue: str, *items: Item) -> Self:
        """Push messages. An id that is already stored rolls the transaction back."""
        return self._add("operations", {"type": "push", "items": encode_items(queue, items)})

    def ack(self, message: Message) -> Self:
        """Complete a delivered message. A lost lease rolls the transaction back."""
        info = message.info
        self._acked.append(info)
        operation = members(type="ack", transactionId=stored_id(message), partitionId=str(info.partition_id))
        return self._add("operations", operation | members(consumerGroup=info.consumer_group, leaseId=info.lease_id))

    def put(self, namespace: str, key: str, value: Any, *, ttl: float | None = None, expect: int | None = None) -> Self:
        """Store a value."""
        operation = members(op="put", ns=namespace, key=key, required=True) | numbers(expect=expect)
        return self._add("kv", operation | {"value": value} | expiry(ttl, expect))

    def delete(self, namespace: str, key: str, *, expect: int | None = None) -> Self:
        """Delete a key. Without expect, it need not exist."""
        operation = members(op="delete", ns=namespace, key=key, required=expect is not None)
        return self._add("kv", operation | numbers(expect=expect))

    def increment(
        self,
        namespace: str,
        key: str,
        delta: float = 1,
        *,
        ttl: float | None = None,
        min: float | None = None,
        max: float | None = None,
    ) -> Self:
        """Add to a number."""
        operation = members(op="incr", ns=namespace, key=key, required=True) | numbers(delta=delta, min=min, max=max)
        return self._add("kv", operation | expiry(ttl))

    def schedule(
        self,
        queue: str,
        key: str,
        value: Any,
        *,
        delay: float | None = None,
        at: datetime | None = None,
        partition: str | None = None,
        id: str | None = None,
        headers: Mapping[str, str] | None = None,
        priority: Priority | None = None,
        message_key: str | None = None,
    ) -> Self:
        """Schedule or replace a timer."""
        headers = timer_headers(headers, message_key)
        return self._add("timers", schedule_operation(queue, key, value, delay, at, partition, id, headers, priority))

    def cancel(self, queue: str, key: str) -> Self:
        """Cancel a timer, which need not exist."""
        return self._add("timers", {"op": "cancel", "queue": queue, "timerKey": to_text("key", key)})

    def _add(self, kind: str, operation: dict[str, Any]) -> Self:
        self._body[kind].append(operation)
        return self


def commit(self: Caller, transaction: Transaction) -> Exchange[list[TransactionResult]]:
    body = transaction._body
    operations = [op | {"items": list(map(dict, op["items"]))} if "items" in op else op for op in body["operations"]]
    timers = list(map(dict, body["timers"]))
    messages = [m for op in operations for m in op.get("items", ())] + [t for t in timers if t["op"] == "schedule"]
    send = _send(body | {"operations": operations, "timers": timers}, transaction._acked)
    return with_middleware(self._middleware, messages, send)


def _send(body: object, acked: list[PoppedMessage]) -> Exchange[list[TransactionResult]]:
    for message in acked:
        check_own_ack(message)
        yield from request_reservation(message)
        note_own_ack(message)
    response = yield Request("/api/v1/transaction", body)
    if not response["success"]:
        raise RolledBack(response["error"], response["reason"])
    return [TransactionResult.from_dict(result) for result in response["results"]]
