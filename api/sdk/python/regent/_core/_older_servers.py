"""Finds out what a client's server and schema can do, and has all that it does differently for earlier releases.

Checks remembers only what is supported, so that an upgrade takes effect at once. The Go client's older_releases.go
lists the requests that need no fallback.
"""

import asyncio
import base64
import contextlib
import math
import time
from collections.abc import Awaitable, Callable, Iterable, Iterator
from typing import Any

import httpx

from ..rest.models.popped_message import PoppedMessage
from ..rest.types import Unset
from ._encoding import encode_json
from ._items import MESSAGE_KEY_HEADER, PRIORITY_HEADER, Encoded, copy_headers, new_id
from ._outcome import MAX_DELAY_MS, Delayed
from ._reference import build_reference, timer_key
from ._statement import Operation, Statement, query, sqlstate
from ._steps import Caller, Checks, Request, Steps, members
from ._types import RegentError

# The releases that have added each feature.
TASKS, JOB_OPTIONS, CURRENT = 5, 6, 7

# A call of a missing function would abort the application's transaction, whereas this cannot fail.
RELEASE_OF_SCHEMA = Statement(
    f"""
SELECT CASE WHEN to_regproc('queen.reference_v1') IS NULL THEN '0'
            WHEN to_regproc('queen.enqueue_many_v1') IS NULL THEN '{TASKS}'
            WHEN to_regproc('queen.enqueue_v2') IS NULL THEN '{JOB_OPTIONS}'
            ELSE '{CURRENT}' END AS pushed""",
    (),
)

# As an argument, it is evaluated before the function that stores the jobs.
_QUEUE = "CASE WHEN queen.ensure_job_queue_v1(i.queue, i.definition) IS NOT NULL THEN i.queue END"

_ENQUEUE = f"""
SELECT json_agg(e ORDER BY e.item)::text
FROM json_to_record(CAST($1 AS text)::json) AS i (queue text, payloads text[], options jsonb, definition jsonb),
     queen.enqueue_many_v1({_QUEUE}, i.payloads::json[], i.options) AS e"""

_ONE_JOB = """json_to_record(CAST($1 AS text)::json)
    AS i (queue text, definition jsonb, payload text, partition text, txn text, headers jsonb, "timerKey" text,
          "delayMs" float8, "deliverAt" timestamptz)"""

_PUSH = f"""
SELECT json_build_array(p.partition, p.transaction_id, p."offset"::text, p.status = 'duplicate')::text
FROM {_ONE_JOB}, queen.push_v2({_QUEUE}, i.payload::json, i.partition, i.txn, NULL, i.headers) AS p"""

_SCHEDULE = f"""
SELECT json_build_array(i.partition, i.txn, '@' || floor(1000 * extract(epoch FROM s.deliver_at)), false)::text
FROM {_ONE_JOB},
     queen.schedule_v2({_QUEUE}, i.payload::json,
                       coalesce(i."deliverAt", clock_timestamp() + i."delayMs" * interval '1 ms'), i."timerKey",
                       i.partition, i.txn, i.headers) AS s"""

_NO_SCHEMA = (
    'the database has no schema for tasks, or an older one; install or upgrade it with "regent migrate up", or start '
    "a worker that has migrate=True"
)


def _unsupported(text: str) -> RegentError:
    return RegentError(text, 501, "unsupported")


@contextlib.contextmanager
def route_of(feature: str) -> Iterator[None]:
    """Explain the error of a server that lacks a route."""
    try:
        yield
    except RegentError as error:
        if error.code != "no_such_route":
            raise
        raise _unsupported(f"the server does not support {feature}; upgrade it") from None


def send_job_query(request: Request) -> Steps[Any]:
    """An older server takes the path of a query for that of a job, and refuses the member strict of a change."""
    try:
        return (yield request)
    except RegentError as error:
        if error.code == "no_such_route" or error.status == 405 or error.text.startswith("unknown field"):
            raise _unsupported("the server does not support queries of jobs; upgrade it") from None
        raise


def send_output(request: Request) -> Steps[None]:
    try:
        yield request
    except RegentError as error:
        if error.status != 404:
            raise
        raise _unsupported("the server does not support outputs; upgrade it") from None


def require_offset(info: PoppedMessage, purpose: str) -> int:
    if not isinstance(info.offset, int):
        raise ValueError(f"the message has no offset, because its server is too old to {purpose}")
    return info.offset


def require_reference(reference: str | Unset) -> str:
    """Return a reference, which an application may have taken from the result of an older server."""
    if not isinstance(reference, str) or not reference:
        raise TypeError("reference must be the text that a push has returned; an older server returns none")
    return reference


def require_headers(caller: Caller, feature: str = "headers") -> Steps[None]:
    """Raise RegentError if the server is older than headers and onlyGroup, which were added together."""
    yield from _probe([{"headers": 0}], "headers", feature)
    caller._checks.headers = True


def require_priorities(caller: Caller, feature: str = "priorities") -> Steps[None]:
    if not caller._checks.priorities:
        yield from _probe([{"queue": "q", "payload": 0, "headers": {PRIORITY_HEADER: ""}}, {}], "priority", feature)
        caller._checks.priorities = True


def _probe(items: list[Encoded], reason: str, feature: str) -> Steps[None]:
    """Send a push that every server rejects, and that only a newer one rejects for this reason.

    Unlike a read, this works with a key that may only push, and while the database is unavailable.
    """
    try:
        yield Request("/api/v1/push", {"items": items}, repeatable=True)
    except RegentError as error:
        if error.status != 400:
            raise
        if reason in error.text:
            return
    raise _unsupported(f"the server does not support {feature}, so nothing was sent; upgrade it")


def _ignored_feature(messages: Iterable[Encoded]) -> str | None:
    """Name what messages ask for that a release from before tasks would store without acting on it."""
    for message in messages:
        if MESSAGE_KEY_HEADER in message.get("headers", ()):
            return "the message keys of timers"
        if PRIORITY_HEADER in message.get("headers", ()):
            return "priorities"
    return None


def send_messages(caller: Caller, messages: list[Encoded], send: Steps[Any]) -> Steps[Any]:
    """Run send, unless the server would lose or ignore the headers of the messages."""
    if not caller._checks.headers and any("headers" in message for message in messages):
        yield from require_headers(caller)
    if feature := _ignored_feature(messages):
        yield from require_priorities(caller, feature)
    try:
        return (yield from send)
    except RegentError as error:
        if error.status != 400 or ".deliverAt cannot be set" not in error.text:
            raise
    raise _unsupported("the server does not support timers at a given time, so nothing was stored; upgrade it")


def send_definition(request: Callable[[Encoded], Request], definition: Encoded) -> Steps[Any]:
    with route_of("tasks"):
        try:
            return (yield request(definition))
        except RegentError as error:
            if error.status != 400 or "jobs" not in error.text:
                raise
        return (yield request(_released(definition)))


def _released(definition: Encoded) -> Encoded:
    return {name: value for name, value in definition.items() if name != "jobs"}


def send_jobs(request: Request, queue: str, jobs: list[Encoded]) -> Steps[Any]:
    """Make the request for some jobs, and return their results."""
    try:
        return (yield request)["jobs"]
    except RegentError as error:
        is_missing = lacks_route(error) and not error.code.startswith("QN")
        lacks_member = "debounceKey" in error.text and ("unknown" in error.text or "unexpected" in error.text)
        if not is_missing and not lacks_member:
            raise
    if "debounceKey" in jobs[0]:
        raise _unsupported("debounce needs a newer Regent server; upgrade it")
    if "timerKey" not in (timer := _as_message(jobs)):
        raise _unsupported("unique, expires and enqueue_many need a newer Regent server; upgrade it")
    timer |= {"op": "schedule", "queue": queue, "payload": base64.b64encode(encode_json(jobs[0]["payload"])).decode()}
    [result] = (yield Request("/api/v1/timers", {"operations": [timer]}, repeatable=True))["results"]
    return [{"reference": result["reference"], "transactionId": timer["txn"], "duplicate": False}]


def _as_message(jobs: list[Encoded]) -> Encoded:
    """Return the members of a push or a timer, or nothing if that cannot store the jobs."""
    job = jobs[0]
    if jobs[1:] or job.keys() & {"unique", "uniqueKey", "expiresMs", "expiresAt", "debounceKey"}:
        return {}
    id, headers = job.get("transactionId"), copy_headers(job.get("headers"), job.get("priority"))
    if timer := members(delayMs=job.get("delayMs"), deliverAt=job.get("deliverAt")):
        # By default a timer's message is stored even if its id is known.
        id, headers = id or new_id(), (headers or {}) | {"regent-deduplicate": "true"}
        timer["timerKey"] = timer_key(job.get("partition"), id)
    return timer | members(partition=job.get("partition", "Default"), txn=id, headers=headers)


def release_of_schema() -> Operation[int]:
    return int((yield RELEASE_OF_SCHEMA))


def require_schema_for(messages: list[Encoded]) -> Operation[None]:
    """Raise RegentError if the schema would ignore a header."""
    if (feature := _ignored_feature(messages)) and (yield from release_of_schema()) < TASKS:
        raise _unsupported(f"the schema does not support {feature}, so nothing was stored; run regent migrate up")


def versioned(template: str, headers: str) -> str:
    """Use the function that takes headers only if there are any, because an older database does not have it."""
    return template.format(version="v2" if headers else "v1", headers=headers)


def status_function() -> Operation[str]:
    return "get_job_v2" if (yield from release_of_schema()) >= JOB_OPTIONS else "get_job_v1"


def insert_jobs(
    checks: Checks, insert: Operation[Any], queue: str, definition: Encoded, payloads: list[str], jobs: list[Encoded]
) -> Operation[Any]:
    """Run insert if the schema is current, and otherwise store the same jobs with its functions."""
    release = CURRENT if checks.schema else (yield from release_of_schema())
    checks.schema = release == CURRENT
    try:
        if release == CURRENT:
            return (yield from insert)
    except Exception as error:
        if sqlstate(error) not in ("3F000", "42883"):  # no such schema or function
            raise
        checks.schema = False
        raise _unsupported(_NO_SCHEMA) from error
    task = {"queue": queue, "definition": _released(definition)}
    if release == JOB_OPTIONS and "debounceKey" not in jobs[0]:
        rows: list[Any] = []
        for part in (slice(start, start + 1000) for start in range(0, len(jobs), 1000)):
            rows += yield from query(_ENQUEUE, **task, payloads=payloads[part], options=jobs[part])
        return rows
    if release < TASKS or not (message := _as_message(jobs)):
        raise _unsupported(_NO_SCHEMA)
    sql = _SCHEDULE if "timerKey" in message else _PUSH
    partition, id, position, duplicate = yield from query(sql, **task, **message, payload=payloads[0])
    return [{"reference": build_reference(queue, partition, id, position), "duplicate": duplicate}]


class ServerFeatures:
    """What a worker has learned from the responses to its requests."""

    awaits_outputs = False
    """An output can follow another ack that completes its job. An older schema would lose it."""


class LeaseTerms:
    """What the response to a pop shows about the server of a lease. sent is the monotonic time of that pop."""

    def __init__(self, response: dict[str, Any], ahead: bool, sent: float):
        # The server returns tokens and isolates crashes. With an older one, a lease that has started runs to its end,
        # because releasing it early would waste its tokens.
        self.governed = "waitedMs" in response
        # The earliest time at which the server can have sent the lease.
        self.granted: float = sent + response["waitedMs"] / 1000 if self.governed else time.monotonic()
        # An older server does not tell when in a long poll the lease began, so it may have begun at once.
        self.leased_after: float = response.get("leasedAfterMs", 0) / 1000
        self.separate: bool = response.get("separateLeases", False)  # the server accepts acks by offset
        self.ahead = ahead and self.separate  # it has applied leaseAhead, so the lease may wait for a slot
        # An older server may dead-letter the message if the lease expires: it was not taken ahead or has been extended.
        self.counts = not self.governed and not self.ahead
        self.may_be_encrypted = False  # the server delivers the jobs that it cannot decrypt

    def note_extension(self) -> None:
        self.counts = not self.governed

    @property
    def is_blamed_only_if_extended(self) -> bool:
        return not self.governed and self.ahead


def is_envelope(payload: object) -> bool:
    """Report whether a payload is still encrypted, as an older server without the key delivers it."""
    if not isinstance(payload, dict) or payload.keys() != {"encrypted", "iv", "authTag", "kid"}:
        return False
    is_text = all(isinstance(value, str) and value for value in payload.values())
    return is_text and len(payload["iv"]) == len(payload["authTag"]) == 24  # 16 bytes in base64


def lacks_route(error: Exception) -> bool:
    return isinstance(error, RegentError) and error.status in (404, 405)


def describe_refusal(error: Exception) -> str:
    return "the server does not support it; upgrade it" if lacks_route(error) else repr(error)


async def extend_each(post: Callable[[str], Awaitable[httpx.Response]], leases: list[str]) -> list[Any]:
    """Return the result or the error of each extension, by the only route that an older server has."""

    async def extend(lease: str) -> object:
        try:
            return (await post(f"/api/v1/lease/{lease}/extend")).json()
        except (RegentError, httpx.TransportError) as error:
            return error

    return await asyncio.gather(*map(extend, leases))


def warnings_of_refused_report(error: RegentError, has_hook: bool) -> list[str]:
    if error.status == 404:  # an older server has no list of workers
        return ["its server is too old to run on_failure"] if has_hook else []
    return [f"it cannot report itself: {error}"]


def delay_members(request: Delayed) -> dict[str, int]:
    """Return the members of an ack for a delay. An older server knows only the milliseconds."""
    if request.delay * 1000 > MAX_DELAY_MS:
        return {"retryAfterMs": MAX_DELAY_MS, "retryAfterSeconds": math.ceil(min(request.delay, 2**31 - 1))}
    return {"retryAfterMs": request.delay_ms}
