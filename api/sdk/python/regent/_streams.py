"""Stream queries, whose state commits together with their acks and pushes."""

from typing import Any

from ._headers import require_headers
from ._items import encode_items
from ._steps import Caller, Request, Resource, Steps, awaitable, blocking, members, segment
from ._types import Item, Message, RolledBack
from .rest.models.popped_message import PoppedMessage
from .rest.models.stream_partition import StreamPartition


class Cycle:
    """One step of a stream query in one partition. Read messages and state, and change state with put and delete."""

    def __init__(self, partition_id: str, state: dict[str, Any]):
        self.partition_id, self.state = partition_id, state
        self.messages: list[Message] = []
        self._changes: dict[str, dict[str, Any]] = {}
        self._pushes: list[dict[str, Any]] = []
        self._ack: dict[str, str] | None = None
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


class _Query(Resource):
    def __init__(self, client: Caller, name: str, source: str, version: str, reset: bool, state_ttl: int | None):
        super().__init__(client)
        self.source, self.group = source, f"streams.{name}"
        self._registration = members(
            name=name, source_queue=source, config_hash=version, reset=reset, state_idle_seconds=state_ttl
        )
        self._id: str | None = None


def _query_id(query: _Query) -> Steps[str]:
    """Register the query on its first use."""
    if query._id is None:
        response = yield Request("/streams/v1/queries", query._registration, repeatable=True)
        query._id = str(response["query_id"])
    return query._id


def _next(self: _Query, *, batch: int = 100, wait: float = 20, lease: int = 60) -> Steps[Cycle | None]:
    """Lease a batch of one partition for lease seconds and read its state. Return None if none arrives in time."""
    yield from _query_id(self)
    params = members(consumerGroup=self.group, subscriptionMode="all", partitions=1, batch=batch, leaseSeconds=lease)
    params |= members(wait=wait > 0, timeout=int(wait * 1000))
    popped = yield Request(f"/api/v1/pop/queue/{segment(self.source)}", params=params, repeatable=True)
    if not popped or not popped["messages"]:
        return None
    cycle = yield from _open(self, popped["partitionId"])
    cycle.messages = [Message(m["data"], PoppedMessage.from_dict(m), m["deliveryAttempt"]) for m in popped["messages"]]
    cycle._ack = {"leaseId": popped["leaseId"]}
    return cycle


def _open(self: _Query, partition_id: str) -> Steps[Cycle]:
    """Read a partition's state into a cycle without messages or a lease."""
    body = {"query_id": (yield from _query_id(self)), "partition_id": partition_id}
    response = yield Request("/streams/v1/state/get", body, repeatable=True)
    cycle = Cycle(partition_id, {row["key"]: row["value"] for row in response["rows"]})
    cycle._unchanged = {row["key"]: {"if_updated_at": row["updated_at"]} for row in response["rows"]}
    return cycle


def _partitions(self: _Query, *, ripe_at_or_before: int | None = None) -> Steps[list[StreamPartition]]:
    """Return the source partitions with state, or only those with a value whose windowEnd is at most the given one."""
    yield from _query_id(self)
    path = f"/streams/v1/queries/{segment(self._registration['name'])}/partitions"
    partitions: list[StreamPartition] = []
    after = None
    while True:
        params = members(ripe_at_or_before=ripe_at_or_before, after=after, limit=1000)
        page = yield Request(path, params=params, repeatable=True)
        partitions += map(StreamPartition.from_dict, page["rows"])
        if (after := page["nextAfter"]) is None:
            return partitions


def _commit(self: _Query, cycle: Cycle) -> Steps[None]:
    """Commit a cycle's state, its output and the ack of its messages, or raise RolledBack.

    It fails if another cycle has changed a key that this one puts or deletes.
    """
    body = members(query_id=self._id, partition_id=cycle.partition_id, consumer_group=self.group, ack=cycle._ack)
    changes = members(state_ops=cycle._state_ops(), push_items=cycle._pushes)
    yield from require_headers(self, cycle._pushes)
    response = yield Request("/streams/v1/cycle", body | changes)
    if response["success"]:
        cycle._committed(response.get("state_updated_at"))
        return
    if response.get("state_changed") and cycle._ack:
        # Releasing the batch lets it be processed again at once.
        yield Request("/streams/v1/cycle", body | {"ack": cycle._ack | {"status": "failed"}})
    raise RolledBack(response["error"], response["code"])


class Stream(_Query):
    """A stream query; see Regent.stream."""

    next = blocking(_next)
    open = blocking(_open)
    partitions = blocking(_partitions)
    commit = blocking(_commit)


class AsyncStream(_Query):
    """A stream query; see AsyncRegent.stream."""

    next = awaitable(_next)
    open = awaitable(_open)
    partitions = awaitable(_partitions)
    commit = awaitable(_commit)
