"""The options of a job, and the requests and statements that store jobs."""

import math
import re
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from typing import Any, NamedTuple, TypedDict

from .._core._encoding import encode_json, to_text
from .._core._exchange import Caller, Exchange, Request, members
from .._core._headers import with_middleware
from .._core._items import Encoded, copy_headers
from .._core._numbers import check_numbers
from .._core._reference import require_reference
from .._core._types import Item, Priority
from .._operations import _shared_push, _timers
from .._sql import _statements
from .._sql._statements import Operation
from . import _definition
from ._celery_names import no_option
from ._job_id import grouped_id, job_id

_COMMIT_TIME = 10  # how long wait expects the commit of an enqueue; no other session can tell that from a rollback
_CHOSEN_PARTITION = re.compile(r"Default((-high|-low)?-[0-9]{1,4})?")  # those for jobs without a key
_ALTERNATIVES = ("delay", "at"), ("expires", "expires_at")


class JobOptions(TypedDict, total=False):
    """The options of one job except its priority, for which Django also has numbers."""

    delay: float | timedelta | None
    at: datetime | None
    id: str | None
    headers: Mapping[str, str] | None
    expires: float | timedelta | None
    expires_at: datetime | None
    unique_key: str | None


class EnqueueOptions(JobOptions, total=False):
    """The options of one job; see Task.enqueue."""

    priority: Priority | None


class Enqueued(NamedTuple):
    reference: str
    unseen_for: float = 0
    """How long the job may take to become visible."""
    duplicate: bool = False
    canceling: bool = False


def check_options(options: EnqueueOptions) -> dict[str, Any]:
    """Return the options that are set, with times in seconds."""
    if not options:
        return {}
    if unknown := options.keys() - EnqueueOptions.__optional_keys__:
        raise TypeError(no_option("enqueue", unknown))
    checked = members(**options)
    for duration, time in _ALTERNATIVES:
        if time in checked:
            _timers.time_text(time, checked[time])
            if duration in checked:
                raise TypeError(f"{duration} cannot be combined with {time}")
        elif duration in checked:
            seconds = value.total_seconds() if isinstance(value := checked[duration], timedelta) else value
            check_numbers(unlimited=False, **{duration: seconds})
            checked[duration] = float(seconds)
    if checked.get("expires", 1) <= 0:
        raise ValueError(f"expires must be more than 0, not {checked['expires']:g}")
    if "unique_key" in checked:
        checked["unique_key"] = check_key("unique_key", checked["unique_key"])
    checked["id"] = to_text("id", checked.get("id")) or None
    checked["headers"] = copy_headers(checked.get("headers"))
    return members(**checked)


def check_key(what: str, key: object) -> str:
    if not (text := to_text(what, key)):
        raise ValueError(f"{what} must not be {'None' if text is None else 'empty'}")
    return text


def key_partition(key: str) -> str:
    """Return the partition for a key of a task, as queen._key_partition does."""
    return f"regent-key:{key}" if _CHOSEN_PARTITION.fullmatch(key) else key


def merge_options(earlier: dict[str, Any], later: dict[str, Any]) -> dict[str, Any]:
    """Return checked options, of which the later ones take precedence."""
    if not earlier or not later:
        return earlier or later
    replaced = {name for pair in _ALTERNATIVES if later.keys() & set(pair) for name in pair}
    merged = {name: value for name, value in earlier.items() if name not in replaced} | later
    if "headers" in earlier:
        merged["headers"] = earlier["headers"] | later.get("headers", {})
    return merged


@dataclass(slots=True)
class NewJob:
    """A checked job with all that it gets from its task."""

    data: Any
    size: int
    partition: str | None
    priority: Priority | None
    unique: bool | str
    """True means the key that the server computes from the payload."""
    expires: float | None
    headers: dict[str, str]
    options: dict[str, Any]

    @property
    def is_timer(self) -> bool:
        return "delay" in self.options or "at" in self.options

    def members(self) -> dict[str, Any]:
        """Return it as a job of a request, or as part of a schedule."""
        delay, at, expires_at = map(self.options.get, ("delay", "at", "expires_at"))
        return {"payload": self.data} | members(
            transactionId=self.options.get("id"),
            partition=self.partition,
            priority=self.priority,
            headers=self.headers or None,
            delayMs=None if delay is None else max(milliseconds(delay), 0),
            deliverAt=at and at.astimezone(UTC).isoformat(),
            unique=self.unique is True or None,
            uniqueKey=self.unique if isinstance(self.unique, str) else None,
            debounceKey=self.options.get("debounce_key"),
            expiresMs=self.expires and max(milliseconds(self.expires), 1),
            expiresAt=expires_at and expires_at.astimezone(UTC).isoformat(),
        )


def milliseconds(seconds: float) -> int:
    return math.ceil(round(seconds * 1000, 3))


def send(client: Caller, queue: str, definition: Encoded, jobs: list[NewJob], many: bool) -> Exchange[list[Enqueued]]:
    """Store jobs through the server."""
    job = jobs[0]
    if not (many or job.is_timer or job.unique or job.expires or "expires_at" in job.options):
        # The short path is a push, which shares its commit with others, and is spooled however long an outage lasts.
        item = Item(job.data, job.partition, job.options.get("id"), headers=job.headers, priority=job.priority)
        is_defined = yield from _definition.ensure(client, queue, definition, for_push=True)
        pending = None if is_defined else _definition.for_spool(definition)
        of_task = members(applyDefinition=False, ordered=definition.get("ordered") or None, definition=pending)
        [pushed] = yield from _shared_push.push_items(client, queue, [item], lambda: grouped_id(queue), of_task)
        # Only an enqueue can take the id of a canceled job, or report the cancellation.
        if not (item.id and pushed.status == "duplicate"):
            return [Enqueued(require_reference(pushed.reference), math.inf if pushed.status == "buffered" else 0)]
    yield from _definition.ensure(client, queue, definition)
    messages = as_messages(queue, jobs)
    generate = grouped_id if many else job_id
    generated = [None if "transactionId" in m else m.setdefault("transactionId", generate(queue)) for m in messages]

    def request() -> Exchange[Any]:
        body = encode_json({"queue": queue, "jobs": without(messages, "queue"), "applyDefinition": False})
        return (yield Request("/api/v1/jobs", body, repeatable=True))["jobs"]

    results = yield from with_middleware(client._middleware, messages, request())
    # After a lost response, the server reports a job as a duplicate of itself.
    return [
        Enqueued(r["reference"], 0, r["duplicate"] and r["transactionId"] != id, r.get("canceling", False))
        for r, id in zip(results, generated, strict=True)
    ]


def insert(client: Caller, queue: str, definition: Encoded, jobs: list[NewJob]) -> Operation[list[Enqueued]]:
    """Store jobs in a transaction."""
    messages = as_messages(queue, jobs)

    def statement() -> Operation[Any]:
        payloads = [encode_json(job.data).decode() for job in jobs]
        return (yield from _statements.enqueue(queue, definition, payloads, without(messages, "queue", "payload")))

    rows = yield from with_middleware(client._middleware, messages, statement())
    return [Enqueued(r["reference"], _COMMIT_TIME, r["duplicate"], r.get("canceling", False)) for r in rows]


def as_messages(queue: str, jobs: list[NewJob]) -> list[Encoded]:
    """Return jobs in the form that push middleware works on."""
    return [{"queue": queue, **job.members()} for job in jobs]


def without(messages: list[Encoded], *names: str) -> list[Encoded]:
    return [{name: value for name, value in m.items() if name not in names} for m in messages]
