"""The SQL that runs in an application's transaction.

Each statement takes only texts, usually one JSON text, and returns one JSON text. Its result thus depends on none of
the application's settings for rows and types, and a payload reaches the database as it was encoded.
"""

import json
import math
import time
from collections.abc import Iterable
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from typing import Any

from .._core._encoding import encode_json, to_text
from .._core._items import Encoded, copy_headers
from .._core._reference import build_reference
from .._core._statement import Operation as Operation
from .._core._statement import Statement as Statement
from .._core._statement import query, sqlstate
from .._core._types import Item, Message
from ..rest.models.job import Job

_PUSH = """
SELECT coalesce(json_agg(json_build_array(p.status, p.message_id, p.transaction_id, p.partition, p."offset")
                         ORDER BY p.item), '[]')::text
FROM json_to_record(CAST($1 AS text)::json)
         AS i (queue text, payloads text[], partitions text[], ids text[], keys text[], headers text[]),
     queen.push_many_v2(i.queue, i.payloads::json[], i.partitions, i.ids, i.keys, i.headers::jsonb[]) AS p"""

# Django and many other libraries prepare no statements. Without arrays and JSON to unpack, PostgreSQL plans and runs
# the push of one message with a third less work.
_PUSH_ONE = """
SELECT json_build_array(p.status, p.message_id, p.transaction_id, p.partition, p."offset")::text
FROM queen.push_v2(CAST($1 AS text), CAST($2 AS text)::json, CAST($3 AS text), CAST($4 AS text), CAST($5 AS text),
                   CAST($6 AS text)::jsonb) AS p"""

_SCHEDULE = """
SELECT json_build_array(s.status, s.timer_key, s.message_id, s.transaction_id, s.deliver_at)::text
FROM json_to_record(CAST($1 AS text)::json)
         AS i (queue text, key text, payload text, at timestamptz, delay float8, partition text, id text,
               headers jsonb),
     queen.schedule_v2(i.queue, i.payload::json, coalesce(i.at, clock_timestamp() + make_interval(secs => i.delay)),
                       i.key, i.partition, i.id, i.headers) AS s"""

_ENQUEUE_ONE = """
SELECT to_json(e)::text
FROM queen.enqueue_v2(CAST($1 AS text), CAST($2 AS text)::json, CAST($3 AS text)::jsonb,
                      CAST($4 AS text)::jsonb) AS e"""

_ENQUEUE = """
SELECT json_agg(e ORDER BY e.item)::text
FROM json_to_record(CAST($1 AS text)::json) AS i (queue text, payloads text[], options jsonb, definition jsonb),
     queen.enqueue_many_v2(i.queue, i.payloads::json[], i.options, i.definition) AS e"""

_CANCEL = """
SELECT to_json(c.status = 'cancelled')::text
FROM json_to_record(CAST($1 AS text)::json) AS i (queue text, key text), queen.cancel_timer_v1(i.queue, i.key) AS c"""

_JOB = """
SELECT json_build_object('reference', i.reference, 'state', j.state, 'queue', j.queue, 'partition', j.partition,
    'transactionId', j.transaction_id, 'partitionId', j.partition_id, 'offset', j."offset",
    'consumerGroup', j.consumer_group, 'attempts', j.attempts, 'lastError', j.last_error, 'worker', j.worker,
    'runAt', j.run_at, 'limited', j.limited, 'deadLetterId', j.dead_letter_id, 'output', j.output::text{more})::text
FROM json_to_record(CAST($1 AS text)::json) AS i (reference text, consumers text, force boolean),
     queen.{function}(i.reference, {options}p_group => i.consumers) AS j"""

_MORE_OF_JOB = """,
    'outputError', j.output_error, 'expired', j.expired, 'expiresAt', j.expires_at, 'progress', j.progress::text,
    'outputPending', j.output_pending, 'startedAt', j.started_at, 'finishedAt', j.finished_at,
    'postponed', CASE WHEN j.state = 'retrying' AND j.run_at IS NOT NULL
        THEN queen.describe_job_v1(j.reference, i.consumers) -> 'postponed' END"""

_ACK = """
SELECT count(*)::text
FROM json_to_record(CAST($1 AS text)::json)
         AS i (partition uuid, position bigint, lease text, consumers text, reserves boolean),
     set_config('regent.output_follows', CASE WHEN i.reserves THEN i.lease ELSE 'none' END, true) AS follows,
     queen.ack_offset_v1(i.partition, i.position, CASE WHEN follows IS NOT NULL THEN i.lease END, i.consumers)"""

_SET_OUTPUT = """
SELECT count(*)::text
FROM json_to_record(CAST($1 AS text)::json)
         AS i ("partitionId" uuid, "offset" bigint, "leaseId" text, output text, "consumerGroup" text,
               "ttlSeconds" integer),
     queen.set_output_v1(i."partitionId", i."offset", i."leaseId", i.output::json, i."consumerGroup", i."ttlSeconds")"""

_BEGIN_STEP = """
SELECT queen.begin_step_v1(CAST($1 AS text)::uuid, CAST($2 AS text)::bigint, CAST($3 AS text), CAST($4 AS text),
                           CAST($5 AS text))"""

_SWITCH_ROLE = "SELECT pg_catalog.current_setting('role'), pg_catalog.set_config('role', CAST($1 AS text), true)"

_FINISH_STEP = """
SELECT queen.finish_step_v2(CAST($1 AS text)::uuid, CAST($2 AS text)::bigint, CAST($3 AS text), CAST($4 AS text),
                            CAST($5 AS text)::json, CAST($6 AS text)::integer, CAST($7 AS text))::text,
       pg_catalog.set_config('role', CAST($8 AS text), true)"""

_SEND = "SELECT queen.send_to_job_v1(CAST($1 AS text), CAST($2 AS text)::json, CAST($3 AS text))::text"
_SIGNAL = "SELECT queen.signal_job_v1(CAST($1 AS text), CAST($2 AS text), CAST($3 AS text)::json)::text"

_JOURNAL = "SELECT queen.get_journal_v1(CAST($1 AS text), CAST($2 AS text))::text"

_EMITTED = "SELECT queen.read_emitted_v1(CAST($1 AS text), CAST($2 AS text))::text"

_CHILDREN = "SELECT queen.list_children_v1(CAST($1 AS text), CAST($2 AS text), CAST($3 AS text))::text"

_REDRIVE = """
SELECT queen.redrive_job_v1(i.reference, i."fromStep", i."dryRun")::text
FROM json_to_record(CAST($1 AS text)::json) AS i (reference text, "fromStep" text, "dryRun" boolean)"""

_CHECK_UNENCRYPTED = "SELECT queen.check_unencrypted_v1(CAST($1 AS text), CAST($2 AS text))::text"

# When the database last said of a kind and target that it is not encrypted, and for how many seconds that is trusted.
_unencrypted: dict[tuple[str, str], float] = {}
_TRUSTED_FOR = 30
_MAX_TARGETS = 10_000


@dataclass(frozen=True)
class Pushed:
    """The result for one item. status is "queued", or "duplicate" with the original's id and offset."""

    status: str
    message_id: str
    transaction_id: str
    partition: str
    offset: int
    """-1 for a job that is still scheduled."""
    reference: str = field(default="", compare=False)


@dataclass(frozen=True)
class Scheduled:
    """A timer, with the ids that its message will have.

    status is "scheduled", "rescheduled" if it replaced one, or "duplicate" if it repeats a job of a task.
    """

    status: str
    key: str
    message_id: str
    transaction_id: str
    deliver_at: datetime
    reference: str = field(default="", compare=False)


def encode_messages(queue: str, items: Iterable[Item]) -> list[Encoded]:
    """Return items in the form that push middleware works on. The database generates missing ids."""
    return [
        {
            "queue": queue,
            "payload": encode_json(item.value).decode(),
            "partition": to_text("partition", item.partition),
            "transactionId": to_text("id", item.id) or None,
            "key": to_text("key", item.key),
            "headers": copy_headers(item.headers, item.priority) or {},
        }
        for item in items
    ]


def _unless_encrypted[T](kind: str, target: str, operation: Operation[T]) -> Operation[T]:
    """Run an operation that sends a value, unless its queue is encrypted. PostgreSQL would log the refused value."""
    key, now = (kind, target), time.monotonic()
    if now - _unencrypted.get(key, -math.inf) > _TRUSTED_FOR:
        yield Statement(_CHECK_UNENCRYPTED, key)
        if len(_unencrypted) >= _MAX_TARGETS:
            _unencrypted.clear()
        _unencrypted[key] = now
    try:
        return (yield from operation)
    except Exception:
        _unencrypted.pop(key, None)  # the queue may have become encrypted
        raise


def _run(sql: str, *arguments: str | None) -> Operation[Any]:
    return json.loads((yield Statement(sql, arguments)))


def push(queue: str, messages: list[Encoded]) -> Operation[list[Pushed]]:
    queue = to_text("queue", queue) or ""  # psycopg would send the name of an enum's member, not its value
    if len(messages) == 1:
        rows = [(yield from _unless_encrypted("message", queue, _push_one(queue, messages[0])))]
    else:
        rows = yield from _unless_encrypted("message", queue, _push_many(queue, messages))
    return [
        Pushed(status, message_id, id, partition, -1, build_reference(queue, partition, id, ""))
        if offset is None
        else Pushed(status, message_id, id, partition, offset, build_reference(queue, partition, id, str(offset)))
        for status, message_id, id, partition, offset in rows
    ]


def _push_one(queue: str, message: Encoded) -> Operation[Any]:
    arguments = queue, message["payload"], _partition(message), message["transactionId"], message["key"]
    return _run(_PUSH_ONE, *arguments, _headers(message))


def _push_many(queue: str, messages: list[Encoded]) -> Operation[Any]:
    return query(
        _PUSH,
        queue=queue,
        payloads=[m["payload"] for m in messages],
        partitions=[_partition(m) for m in messages],
        ids=[m["transactionId"] for m in messages],
        keys=[m["key"] for m in messages],
        headers=[_headers(m) for m in messages],
    )


def schedule(key: str, message: Encoded, delay: float | None, at: str | None) -> Operation[Scheduled]:
    statement = query(
        _SCHEDULE,
        queue=message["queue"],
        key=to_text("key", key) or "",  # for NULL, the function would invent a key instead of rejecting it
        payload=message["payload"],
        delay=delay,
        at=at,
        partition=_partition(message),
        id=message["transactionId"],
        headers=message.get("headers") or None,
    )
    queue = to_text("queue", message["queue"]) or ""
    status, key, message_id, transaction_id, deliver_at = yield from _unless_encrypted("message", queue, statement)
    due = datetime.fromisoformat(deliver_at).astimezone(UTC)
    milliseconds = (due - datetime.fromtimestamp(0, UTC)) // timedelta(milliseconds=1)
    reference = build_reference(message["queue"], message["partition"], transaction_id, f"@{milliseconds}")
    return Scheduled(status, key, message_id, transaction_id, due, reference)


def enqueue(queue: str, definition: Encoded, payloads: list[str], options: list[Encoded]) -> Operation[Any]:
    """Return a row of enqueued_job for each payload."""
    if payloads[1:]:
        statement = query(_ENQUEUE, queue=queue, definition=definition, payloads=payloads, options=options)
        return (yield from _unless_encrypted("message", queue, statement))
    texts = (encode_json(value).decode() if value else None for value in (options[0], definition))
    return [(yield from _unless_encrypted("message", queue, _run(_ENQUEUE_ONE, queue, payloads[0], *texts)))]


def job(function: str, reference: str, group: str | None, force: bool = False) -> Operation[Job]:
    more = _MORE_OF_JOB if function == "get_job_v2" else ""
    sql = _JOB.format(function=function, more=more, options="i.force, " if function == "cancel_job_v2" else "")
    row = yield from query(sql, reference=reference, consumers=group or None, force=force)
    for name in ("outputError", "outputPending", "expired", "expiresAt", "startedAt", "finishedAt", "postponed"):
        if not row.get(name):
            row.pop(name, None)
    for name in ("output", "progress"):  # they are text, so that none differs from the JSON null
        if (text := row.pop(name, None)) is not None:
            row[name] = json.loads(text)
    return Job.from_dict(row)


def cancel(queue: str, key: str) -> Operation[bool]:
    return bool((yield from query(_CANCEL, queue=queue, key=to_text("key", key))))


def ack(message: Message, reserves_output: bool) -> Operation[None]:
    info = message.info
    place = {"partition": info.partition_id, "position": info.offset, "consumers": info.consumer_group}
    yield from query(_ACK, **place, lease=info.lease_id, reserves=reserves_output)


def set_output(members: dict[str, Any], value: Any) -> Operation[None]:
    statement = query(_SET_OUTPUT, **members, output=encode_json(value).decode())
    yield from _unless_encrypted("output", members["partitionId"], statement)


def begin_step(lease: dict[str, Any], name: str) -> Operation[str]:
    """Return the session's role."""
    return (yield Statement(_BEGIN_STEP, (*_step_place(lease, name), lease["consumerGroup"])))


def finish_step(lease: dict[str, Any], name: str, value: str | None, call: int, role: str) -> Operation[bool]:
    """Return whether the job has been canceled. The step's function may have set a role that cannot call Regent."""
    own_role = yield Statement(_SWITCH_ROLE, (role,))
    statement = _run(_FINISH_STEP, *_step_place(lease, name), value, str(call), lease["consumerGroup"], own_role)
    is_null = value in (None, "null")
    return bool((yield from statement if is_null else _unless_encrypted("step", lease["partitionId"], statement)))


def _step_place(lease: dict[str, Any], name: str) -> tuple[str | None, ...]:
    return lease["partitionId"], str(lease["offset"]), lease["leaseId"], _plain_text(name)


def signal(reference: str, name: str, value: str) -> Operation[bool]:
    """Return whether it is a duplicate."""
    statement = _run(_SIGNAL, reference, _plain_text(name), value)
    return statement if value == "null" else _unless_encrypted("signal", reference, statement)


def send(reference: str, value: str, id: str | None) -> Operation[bool]:
    """Return whether it is a duplicate."""
    statement = _run(_SEND, reference, value, id and _plain_text(id))
    return statement if value == "null" else _unless_encrypted("mailbox entry", reference, statement)


def journal_page(reference: str, after: str | None) -> Operation[Any]:
    return _run(_JOURNAL, reference, after)


def emitted_page(reference: str, after: str | None) -> Operation[Any]:
    return _run(_EMITTED, reference, after)


def children_page(reference: str, name: str, after: str | None) -> Operation[Any]:
    return _run(_CHILDREN, reference, _plain_text(name), after)


def redrive(reference: str, request: dict[str, Any]) -> Operation[Any]:
    return query(_REDRIVE, reference=reference, **request)


def message_of(error: BaseException) -> str:
    """Return the database's message in a driver's error, without the statement and arguments that SQLAlchemy adds."""
    cause = error.__cause__
    return message_of(cause) if cause and sqlstate(cause) else str(error).partition("\n")[0]


def _plain_text(name: str) -> str | None:
    return to_text("name", name)  # psycopg would send the name of an enum's member, not its value


def _headers(message: Encoded) -> str | None:
    return encode_json(message["headers"]).decode() if message.get("headers") else None


def _partition(message: Encoded) -> str:
    partition: str | None = message["partition"]
    return "Default" if partition is None else partition
