"""The options of a job, and the requests and statements that store jobs."""

import contextlib
import math
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from typing import Any, NamedTuple, TypedDict

from .._core._encoding import encode_json, to_text
from .._core._headers import with_middleware
from .._core._items import Encoded, copy_headers, new_id
from .._core._middleware import Middleware
from .._core._numbers import check_numbers
from .._core._steps import Caller, Request, Steps, members
from .._core._types import Item, Priority, RegentError
from .._operations import _jobs, _shared_push, _timers
from .._sql import _statements
from .._sql._statements import Operation
from . import _definition
from ._celery_names import no_option
from ._job_id import grouped_id

_COMMIT_TIME = 10  # how long wait expects the commit of an enqueue; no other session can tell that from a rollback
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


class GeneratedId(str):
    """An id that no other job can have."""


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

    @property
    def is_plain(self) -> bool:
        """Whether a push or a timer can store it. Those are cheaper, work with older servers, and a push is spooled."""
        return not self.unique and self.expires is None and "expires_at" not in self.options

    @property
    def may_replace_timer(self) -> bool:
        """Whether it may be a duplicate, which the result of a timer does not tell."""
        return self.is_timer and not isinstance(self.options.get("id", GeneratedId()), GeneratedId)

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
            expiresMs=self.expires and max(milliseconds(self.expires), 1),
            expiresAt=expires_at and expires_at.astimezone(UTC).isoformat(),
        )

    def item(self) -> tuple[Item, str | None]:
        """Return the item of a plain job, and the key of its timer."""
        item = Item(self.data, self.partition, self.options.get("id"), headers=self.headers, priority=self.priority)
        if not self.is_timer:  # an id would select a partition, which others must then wait for in a transaction
            return item, None
        # By default a timer's message is stored even if its id is known.
        item.id, item.headers = item.id or new_id(), self.headers | {"regent-deduplicate": "true"}
        return item, timer_key(item.partition, item.id)


def milliseconds(seconds: float) -> int:
    return math.ceil(round(seconds * 1000, 3))


def timer_key(partition: str | None, id: str) -> str:
    """Jobs with the same id share a timer, but as with pushes only within a partition."""
    return id if partition is None else f"{partition.replace('%', '%25').replace('/', '%2F')}/{id}"


def send(
    client: Caller, queue: str, definition: dict[str, Any], jobs: list[NewJob], many: bool
) -> Steps[list[Enqueued]]:
    """Store jobs through the server. Unless many is set, there is one."""
    yield from _definition.ensure(client, queue, definition)
    if many or not jobs[0].is_plain:
        return (yield from _send_jobs(client, queue, jobs))
    if jobs[0].may_replace_timer:
        with contextlib.suppress(_Unsupported):
            return (yield from _send_jobs(client, queue, jobs))
    (item, key), options = jobs[0].item(), jobs[0].options
    if key:
        delay, at = options.get("delay"), options.get("at")
        operation = _timers.schedule_operation(
            queue, key, item.value, delay, at, item.partition, item.id, item.headers, item.priority
        )
        timer = yield from _timers.send(client, operation, repeatable=True)
        return [Enqueued(_jobs.require_reference(timer.reference))]
    generate = (lambda: grouped_id(queue)) if item.partition is None else new_id
    [pushed] = yield from _shared_push.push_items(client, queue, [item], generate)
    # The server stores a spooled job when its database is back, however late that is.
    unseen_for = math.inf if pushed.status == "buffered" else 0
    duplicate = pushed.status == "duplicate" and "id" in options  # a generated id is found only after a lost response
    return [Enqueued(_jobs.require_reference(pushed.reference), unseen_for, duplicate)]


class _Unsupported(RegentError):
    pass


def _send_jobs(client: Caller, queue: str, jobs: list[NewJob]) -> Steps[list[Enqueued]]:
    messages = as_messages(queue, jobs)
    generated = [None if "transactionId" in m else m.setdefault("transactionId", new_id()) for m in messages]

    def request() -> Steps[Any]:
        try:
            body = encode_json({"queue": queue, "jobs": _without(messages, "queue")})
            return (yield Request("/api/v1/jobs", body, repeatable=True))["jobs"]
        except RegentError as error:
            if error.status not in (404, 405) or error.code.startswith("QN"):
                raise
            text = "unique, expires and enqueue_many need a newer Regent server; upgrade it"
            raise _Unsupported(text, 501, "unsupported") from None

    results = yield from with_middleware(client._middleware, messages, request())
    # After a lost response, the server reports a job as a duplicate of itself.
    return [
        Enqueued(r["reference"], 0, r["transactionId"] != id if id else r["duplicate"])
        for r, id in zip(results, generated, strict=True)
    ]


def insert(
    middleware: Middleware, queue: str, definition: dict[str, Any], jobs: list[NewJob], many: bool
) -> Operation[list[Enqueued]]:
    """Do the same as send in a transaction."""
    job = jobs[0]
    if many or not job.is_plain or (job.may_replace_timer and (yield from _statements.has("enqueue_many_v1"))):
        messages = as_messages(queue, jobs)

        def statement() -> Operation[list[tuple[str, bool]]]:
            payloads = [encode_json(m["payload"]).decode() for m in messages]
            options = _without(messages, "queue", "payload")
            return (yield from _statements.enqueue(queue, definition, payloads, options))

        rows = yield from with_middleware(middleware, messages, statement())
        return [Enqueued(reference, _COMMIT_TIME, duplicate) for reference, duplicate in rows]
    item, key = job.item()
    messages = _statements.encode_messages(queue, [item])
    if key:
        delay, at = job.options.get("delay"), job.options.get("at")
        schedule = _statements.schedule(key, messages[0], delay, _timers.deliver_at(delay, at), definition)
        return [Enqueued((yield from with_middleware(middleware, messages, schedule)).reference, _COMMIT_TIME)]
    [pushed] = yield from with_middleware(middleware, messages, _statements.push(queue, messages, definition))
    return [Enqueued(pushed.reference, _COMMIT_TIME, pushed.status == "duplicate")]


def as_messages(queue: str, jobs: list[NewJob]) -> list[Encoded]:
    """Return jobs in the form that push middleware works on."""
    return [{"queue": queue, **job.members()} for job in jobs]


def _without(messages: list[Encoded], *names: str) -> list[Encoded]:
    return [{name: value for name, value in m.items() if name not in names} for m in messages]
