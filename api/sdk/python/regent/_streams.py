"""Stream queries, whose state commits together with their acks and pushes."""

import contextlib
import itertools
import logging
from typing import Any

import httpx

from ._core._decode import decode_pop
from ._core._exchange import Caller, Exchange, Request, Resource, members, segment
from ._core._headers import with_middleware
from ._core._items import encode_items
from ._core._numbers import check_numbers
from ._core._types import Item, Message, RegentError, RolledBack
from ._worker._lease import Popped, error_text
from ._worker._options import default_name
from .rest.models.popped_message import PoppedMessage
from .rest.models.stream_partition import StreamPartition

_log = logging.getLogger("regent")


class Cycle:
    """One step of a stream query in one partition. Read messages and state, and change state with put and delete."""

    def __init__(self, partition_id: str, state: dict[str, Any]):
        self.partition_id, self.state = partition_id, state
        self.messages: list[Message] = []
        self._changes: dict[str, dict[str, Any]] = {}
        self._pushes: list[dict[str, Any]] = []
        self._ack: dict[str, Any] | None = None
        self._following: Popped | None = None  # the next message of the lease, if the cycle does not have all of them
        # For each key that this cycle has read or written, the condition that it is still the same.
        self._unchanged: dict[str, dict[str, Any]] = {}

    def put(self, key: str, value: Any) -> None:
        """Store a key of the state."""
        self.state[key] = value
        self._changes[key] = {"type": "upsert", "key": key, "value": value}

    def delete(self, key: str) -> None:
        """Delete a key of the state."""
        self.state.pop(key, None)
        self._changes[key] = {"type": "delete", "key": key}

    def push(self, queue: str, *items: Item) -> None:
        """Add output messages."""
        self._pushes += encode_items(queue, items)

    def _state_ops(self) -> list[dict[str, Any]]:
        return [op | self._unchanged.get(key, {"if_absent": True}) for key, op in self._changes.items()]

    def _committed(self, updated_at: str | None) -> None:
        """Note the cycle's own writes, so that it can be changed and committed again."""
        for key, op in self._changes.items():
            stored = op["type"] == "upsert"
            self._unchanged[key] = members(if_updated_at=updated_at) if stored else {"if_absent": True}


class Query(Resource):
    """The registration of a stream query."""

    def __init__(self, client: Caller, name: str, source: str, version: str, reset: bool, state_ttl: int | None):
        super().__init__(client)
        check_numbers(state_ttl=state_ttl)
        self.source, self.group = source, f"streams.{name}"
        self._registration = members(
            name=name, source_queue=source, config_hash=version, reset=reset, state_idle_seconds=state_ttl
        )
        self._id: str | None = None


def query_id(query: Query) -> Exchange[str]:
    """Register the query on its first use."""
    if query._id is None:
        response = yield Request("/streams/v1/queries", query._registration, repeatable=True)
        query._id = str(response["query_id"])
    return query._id


def next_cycle(self: Query, *, batch: int = 100, wait: float = 20, lease: int = 60) -> Exchange[Cycle | None]:
    """Lease a batch of one partition for lease seconds and read its state. Return None if none arrives in time.

    A payload that cannot be decoded ends the batch before it, and is dead-lettered when it is the first one.
    """
    check_numbers(batch=batch, wait=wait, lease=lease)
    yield from query_id(self)
    params = members(consumerGroup=self.group, subscriptionMode="all", partitions=1, batch=batch, leaseSeconds=lease)
    params |= members(wait=wait > 0, timeout=int(wait * 1000), worker=default_name())
    pop = Request(
        f"/api/v1/pop/queue/{segment(self.source)}", params=params, repeatable=True, wait=wait, decode=decode_pop
    )
    while popped := ((yield pop) or {}).get("messages"):
        valid = itertools.takewhile(lambda m: not isinstance(m["data"], Exception), popped)
        if messages := [
            Message(m["data"], PoppedMessage.from_dict(m), m["deliveryAttempt"], self.source) for m in valid
        ]:
            return (yield from open_batch(self, messages, popped[len(messages) :]))
        error = f"the payload cannot be decoded: {error_text(popped[0]['data'])}"
        yield _ack(self, popped[0], status="dlq", error=error)
        _log.warning(
            "regent: message dead-lettered (queue=%r transaction_id=%r): %s",
            self.source,
            popped[0]["transactionId"],
            error,
        )
    return None


def open_batch(query: Query, messages: list[Message], remaining: list[Popped]) -> Exchange[Cycle]:
    """Return a cycle for some messages of a lease. remaining has those that follow them."""
    last = messages[-1].info
    cycle = yield from open_cycle(query, str(last.partition_id))
    cycle.messages, cycle._ack = messages, {"leaseId": last.lease_id}
    if remaining:
        cycle._ack |= {"transactionId": last.transaction_id, "count": len(messages)}
        cycle._following = remaining[0]
    return cycle


def _ack(query: Query, m: Popped, **outcome: object) -> Request:
    ack = {name: m[name] for name in ("transactionId", "partitionId", "leaseId")} | outcome
    return Request("/api/v1/ack/batch", {"consumerGroup": query.group, "acknowledgments": [ack]}, repeatable=True)


def open_cycle(self: Query, partition_id: str) -> Exchange[Cycle]:
    """Read a partition's state into a cycle without messages or a lease."""
    body = {"query_id": (yield from query_id(self)), "partition_id": partition_id}
    response = yield Request("/streams/v1/state/get", body, repeatable=True)
    cycle = Cycle(partition_id, {row["key"]: row["value"] for row in response["rows"]})
    cycle._unchanged = {row["key"]: {"if_updated_at": row["updated_at"]} for row in response["rows"]}
    return cycle


def list_partitions(self: Query, *, ripe_at_or_before: int | None = None) -> Exchange[list[StreamPartition]]:
    """Return the source partitions with state, or only those with a value whose windowEnd is at most the given one."""
    check_numbers(ripe_at_or_before=ripe_at_or_before)
    yield from query_id(self)
    path = f"/streams/v1/queries/{segment(self._registration['name'])}/partitions"
    partitions: list[StreamPartition] = []
    after = None
    while True:
        params = members(ripe_at_or_before=ripe_at_or_before, after=after, limit=1000)
        page = yield Request(path, params=params, repeatable=True)
        partitions += map(StreamPartition.from_dict, page["rows"])
        if (after := page["nextAfter"]) is None:
            return partitions


def commit_cycle(self: Query, cycle: Cycle) -> Exchange[None]:
    """Commit a cycle's state, its output and the ack of its messages, or raise RolledBack.

    It fails if another cycle has changed a key that this one puts or deletes.
    """
    yield from send_cycle(self, cycle, release_on_conflict=True)
    if cycle._following:
        with contextlib.suppress(RegentError, httpx.TransportError):  # the lease then expires
            yield _ack(self, cycle._following, status="retry", unstarted=True)


def send_cycle(query: Query, cycle: Cycle, *, release_on_conflict: bool) -> Exchange[None]:
    """Commit a cycle. Releasing its batch after a conflict lets it be processed again at once."""
    pushes = list(map(dict, cycle._pushes))
    body = members(query_id=query._id, partition_id=cycle.partition_id, consumer_group=query.group, ack=cycle._ack)
    body |= members(state_ops=cycle._state_ops(), push_items=pushes, release_lease=False if cycle._following else None)

    def send() -> Exchange[None]:
        response = yield Request("/streams/v1/cycle", body)
        if response["success"]:
            return cycle._committed(response.get("state_updated_at"))
        if release_on_conflict and response.get("state_changed") and cycle._ack:
            yield from _release(query, cycle.partition_id, cycle._ack["leaseId"])
        raise RolledBack(response["error"], response["code"])

    return with_middleware(query._middleware, pushes, send())


def _release(query: Query, partition_id: str, lease_id: str) -> Exchange[None]:
    """End a lease without completing a message or counting a failure. If this fails, the lease expires."""
    body = members(query_id=query._id, partition_id=partition_id, consumer_group=query.group)
    with contextlib.suppress(RegentError, httpx.TransportError):
        yield Request("/streams/v1/cycle", body | {"ack": {"leaseId": lease_id, "status": "failed"}})
