"""Reads what has been pushed, without consuming it."""

import json
import time
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from .. import Regent
from .._core._encoding import encode_json, to_text
from .._core._exchange import Request, run, single
from ._backlog import read_backlog

_SHOWN = 20  # the number of messages in a failure
_MAX_ARRIVAL_WAIT = 30  # seconds for the jobs of committed transactions to enter the log

__tracebackhide__ = True  # pytest then points at the test's own line


@dataclass(frozen=True)
class StoredMessage:
    """A message in a queue. value is its decoded JSON."""

    value: Any
    partition: str
    offset: int
    transaction_id: str
    key: str | None
    headers: dict[str, str]
    created_at: datetime


def pushed(client: Regent, queue: str) -> list[StoredMessage]:
    """Return all stored messages, consumed or not, by partition name and then in order. No group is affected.

    A queue that does not exist has none. Timers count once they have fired.
    """
    if not isinstance(client, Regent):
        raise TypeError("client must be a Regent, such as the client of the Server, also in asynchronous tests")
    _wait_for_arrivals(client, queue)
    return [m for partition in _partitions(client, queue) for m in _read(client, queue, partition)]


def assert_pushed(client: Regent, queue: str, value: object, partition: str | None = None) -> StoredMessage:
    """Return the first message whose JSON equals that of value, in the partition if given, or raise AssertionError."""
    messages, expected = pushed(client, queue), json.loads(encode_json(value))
    partition = to_text("partition", partition)
    for m in messages:
        if partition in (None, m.partition) and _equal(m.value, expected):
            return m
    where = "" if partition is None else f" in partition {partition!r}"
    raise AssertionError(f"queue {queue!r} has no message {_json(expected)}{where}; it has {_listing(messages)}")


def assert_not_pushed(client: Regent, queue: str) -> None:
    """Raise AssertionError if the queue has any message."""
    if messages := pushed(client, queue):
        raise AssertionError(f"queue {queue!r} should have no messages; it has {_listing(messages)}")


def _wait_for_arrivals(client: Regent, queue: str) -> None:
    deadline = time.monotonic() + _MAX_ARRIVAL_WAIT
    while arrivals := run(client, read_backlog(queue)).arrivals:
        if time.monotonic() >= deadline:
            raise TimeoutError(f"{arrivals} jobs of queue {queue!r} are not in a partition after {_MAX_ARRIVAL_WAIT} s")
        time.sleep(0.02)


def _entry(client: Regent, path: str, **entry: object) -> Any:
    return run(client, single(Request(path, {"entries": [entry]}, repeatable=True)))["entries"][0]


def _partitions(client: Regent, queue: str) -> Iterator[dict[str, Any]]:
    after = None
    while True:
        page = _entry(client, "/api/v1/partitions/changed", queue=queue, after=after)
        if page.get("error") not in (None, "UNKNOWN_TOPIC_OR_PARTITION"):
            raise RuntimeError(f"cannot list the partitions of queue {queue!r}: {page['error']}")
        yield from page.get("partitions", ())
        if (after := page.get("next")) is None:
            return


def _read(client: Regent, queue: str, partition: dict[str, Any]) -> Iterator[StoredMessage]:
    name, offset = partition["name"], partition["logStart"]
    while offset <= partition["lastOffset"]:
        page = _entry(client, "/api/v1/fetch", queue=queue, partition=name, offset=offset)
        if page["logStartOffset"] > offset:  # retention has run since the listing
            offset = page["logStartOffset"]
            continue
        if page.get("error"):
            raise RuntimeError(f"cannot read partition {name!r} of queue {queue!r}: {page['error']}")
        if not page["records"]:
            return
        for r in page["records"]:
            headers, created_at = r.get("headers", {}), datetime.fromisoformat(r["ts"])
            yield StoredMessage(r["payload"], name, r["offset"], r["transactionId"], r.get("key"), headers, created_at)
        offset = page["records"][-1]["offset"] + 1


def _equal(a: Any, b: Any) -> bool:
    """Compare JSON values. To Python, true would equal 1."""
    if isinstance(a, dict) and isinstance(b, dict):
        return a.keys() == b.keys() and all(_equal(a[name], b[name]) for name in a)
    if isinstance(a, list) and isinstance(b, list):
        return len(a) == len(b) and all(map(_equal, a, b, strict=True))
    return isinstance(a, bool) == isinstance(b, bool) and bool(a == b)


def _json(value: object) -> str:
    return json.dumps(value, ensure_ascii=False)


def _listing(messages: list[StoredMessage]) -> str:
    lines = [f"\n  {_json(m.value)} in partition {m.partition!r}" for m in messages[:_SHOWN]]
    more = f"\n  and {len(messages) - _SHOWN} more" if len(messages) > _SHOWN else ""
    return f"{len(messages)}:{''.join(lines)}{more}" if messages else "none"
