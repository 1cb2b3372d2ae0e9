"""Runs enqueued tasks in a test."""

import collections
import contextlib
import inspect
import uuid
from collections.abc import Awaitable, Iterator
from datetime import datetime
from typing import Any

from asgiref.sync import async_to_sync
from django.db import connections

from .._core._middleware import Delivery
from .._core._outcome import Postpone
from .._core._statement import query
from .._core._types import DeadLetter, Message, as_job, stored_id
from .._operations._output import collecting_result, leased_members
from .._sql._statements import job, set_output
from .._tasks._function import MISMATCH
from .._tasks._handler import encode_result
from .._tasks._task import BaseTask
from .._worker._call import current_cancellation
from .._worker._current_job import CurrentJob, as_current_job
from .._worker._lease import Cancellation
from ..testing import message as new_message
from ..testing._journal import skips
from ._client import regent
from ._database import alias, execute, in_transaction
from ._discovery import discover
from ._test_journal import DatabaseLink, check_jobs, skip_ahead

__all__ = ["run_tasks"]

_MAY_CALL = "SELECT has_function_privilege(CAST($1 AS text)::json ->> 'function', 'EXECUTE')::text"

_LOCK_TIMERS = """
SELECT count(pg_advisory_xact_lock(queen._timers_lock(tenant)))::text
FROM unnest(queen._due_tenants(clock_timestamp())) AS tenant, CAST($1 AS text) AS unused"""

_FIRE_TIMERS = """
SELECT to_json(coalesce(bool_or(f.more), false))::text
FROM json_to_record(CAST($1 AS text)::json) AS i (rows integer), queen.log_fire_timers_step_v1(i.rows) AS f"""

_MOVE_ARRIVALS = """
SELECT count(queen._move_all_arrivals(q.id))::text
FROM queen.queues AS q
WHERE q.name IN (SELECT json_array_elements_text(CAST($1 AS text)::json -> 'queues'))
  AND q.tenant_id = queen._current_tenant() AND q.deleted_at IS NULL"""

# deliver_at stays, because the reference of a job has that time.
_MAKE_TIMERS_DUE = """
WITH due AS (
    UPDATE queen.log_timers SET fire_at = now()
    WHERE queue IN (SELECT json_array_elements_text(CAST($1 AS text)::json -> 'queues')))
SELECT 'null'"""

_LIFT_HOLDS = """
SELECT count(queen._lift_holds(q.id, p_group => NULL))::text
FROM queen.queues AS q WHERE q.name IN (SELECT json_array_elements_text(CAST($1 AS text)::json -> 'queues'))"""

# A pop would create a missing queue without its definition.
_POP = """
SELECT coalesce(json_agg(json_build_array(m, (
    SELECT o -> 'value' FROM json_array_elements(queen.get_queue_options_v1(i.queue) -> 'options') AS o
    WHERE o ->> 'name' = 'retryLimit'))), '[]')::text
FROM json_to_record(CAST($1 AS text)::json) AS i (queue text, definition jsonb, consumers text, conflation boolean),
     queen.pop_v2(CASE WHEN queen.ensure_job_queue_v1(i.queue, i.definition) IS NOT NULL THEN i.queue END,
                  p_group => i.consumers, p_lease_seconds => 3600, p_conflation => i.conflation) AS m"""

# A failed job is due again at once, and a postponed one after its delay.
_END = """
SELECT count(*)::text
FROM json_to_record(CAST($1 AS text)::json)
         AS i (partition uuid, id text, lease text, consumers text, status text, error text, delay integer),
     LATERAL (SELECT FROM queen.ack_v1(i.partition, ARRAY[i.id], i.lease, i.consumers) WHERE i.status IS NULL
              UNION ALL
              SELECT FROM queen.nack_v1(i.partition, ARRAY[i.id], i.lease, i.consumers, i.status, i.error, i.delay)
              WHERE i.status IS NOT NULL) AS a"""

_NO_OUTPUT = """
SELECT count(*)::text
FROM json_to_record(CAST($1 AS text)::json)
         AS i ("partitionId" uuid, "offset" bigint, "leaseId" text, "consumerGroup" text, error text),
     queen.set_output_v1(i."partitionId", i."offset", i."leaseId", 'null', i."consumerGroup", p_error => i.error)"""

_PROGRESS = """
SELECT count(*)::text
FROM json_to_record(CAST($1 AS text)::json)
         AS i ("partitionId" uuid, "offset" bigint, "leaseId" text, "consumerGroup" text, progress text),
     queen.set_progress_v1(i."partitionId", i."offset", i."leaseId", i.progress::json, i."consumerGroup")"""


def run_tasks(*queues: str, scheduled: bool = False) -> int:
    """Run the jobs of these queues, or of all, including those that they enqueue. Return how many have succeeded.

    They run one at a time on the test's connection, without a server or the task's timeout, so it also works in a
    TestCase. The first error is raised after it has been recorded, and the next call makes the retry, if the queue
    allows one, or calls on_failure. A job that is not understood fails at once.
    scheduled makes the jobs due that are waiting for their time when the call begins. It also lifts earlier holds,
    ends every sleep and the delay of every child, and lets a wait time out when nothing else can run.
    """
    tasks = discover(queues)
    tasks = [hook for task in tasks for hook in task._hooks.values()] + tasks  # the hooks' queues must exist first
    if scheduled:
        for statement in _MAKE_TIMERS_DUE, _LIFT_HOLDS:
            execute(query(statement, queues=[task.name for task in tasks]))
    has_steps, succeeded = any(task._settings.steps for task in tasks), 0
    for _ in skips():
        succeeded += _run_due(tasks, has_steps)
        if not (scheduled and has_steps and skip_ahead(tasks)):
            break
    return succeeded


def _run_due(tasks: list[BaseTask[Any, Any]], has_steps: bool) -> int:
    succeeded = 0
    while True:
        _fire_timers()
        if has_steps:
            check_jobs()
            _fire_timers()  # a check enqueues a hook's job as a timer
        _move_arrivals(tasks)
        results = [_run(task, message) for task in tasks for message in _pop(task)]
        if not results:
            return succeeded
        succeeded += sum(results)


def _fire_timers() -> None:
    """First wait for a server that is firing timers, because the step would skip them. Only the schema's owner can."""
    with in_transaction():
        if execute(query(_MAY_CALL, function="queen._timers_lock(uuid)")):
            execute(query(_LOCK_TIMERS))
        while execute(query(_FIRE_TIMERS, rows=1000)):
            pass


def _move_arrivals(tasks: list[BaseTask[Any, Any]]) -> None:
    """Wait for a server that is moving jobs into the log, because a pop would skip them. Only the owner can."""
    if execute(query(_MAY_CALL, function="queen._move_all_arrivals(uuid, boolean)")):
        execute(query(_MOVE_ARRIVALS, queues=[task.name for task in tasks]))


def _pop(task: BaseTask[Any, Any]) -> Iterator[Message]:
    settings = task._settings
    options = {"definition": task._definition, "consumers": settings.group, "conflation": bool(settings.one_run_per)}
    for row, retry_limit in execute(query(_POP, queue=task.name, **options)):
        message = new_message(
            row["payload"],
            queue=task.name,
            attempt=row["delivery_attempt"],
            last_attempt=row["delivery_attempt"] > retry_limit,
            headers=row["headers"],
            consumer_group=settings.group,
            created_at=datetime.fromisoformat(row["created_at"]),
            **{name: uuid.UUID(row[name]) for name in ("id", "partition_id")},
            **{name: row[name] for name in ("transaction_id", "partition", "offset", "lease_id")},
        )
        yield as_job(message)


def _run(task: BaseTask[Any, Any], message: Message) -> bool:
    try:
        with _keeping_progress(message), _survivable(), current_cancellation.set(Cancellation()):
            _call(task, message)
    except Postpone as postponed:
        DatabaseLink().set_final_holds(message, postponed)
        _end(message, "retry", delay=postponed.delay_ms)
        return False
    except Exception as error:
        DatabaseLink().set_final_holds(message, error)
        text = f"{type(error).__name__}: {error}".replace("\0", "")
        verdict = task._settings.retries.verdict(error, message)
        if verdict == "retry" and "retryAfterMs" in (message._step_retry or {}):  # the step has a limit of its own
            verdict = "repeat"
        _end(message, {"reject": "dlq", "repeat": "retry"}.get(verdict, "failed"), error=text, delay=0)
        raise
    _end(message, None)
    return True


def _call(task: BaseTask[Any, Any], message: Message) -> None:
    async def wait(result: Awaitable[object]) -> object:
        return await result

    try:
        message.value = task._function.read(message.value, message.headers)
    except MISMATCH as error:
        raise DeadLetter(f"the payload does not match its type: {error}") from error
    with collecting_result(message.info.lease_id, message.info.offset) as result, contextlib.ExitStack() as stack:
        for layer in regent._middleware.handler:
            manager: Any = layer(Delivery(task.name, message.info.consumer_group, [message], message.attempt))
            stack.enter_context(manager)
        if inspect.isawaitable(output := task._call(message)):
            output = async_to_sync(wait)(output)
    if result.is_reserved or (output is not None and _is_leased(message)):
        members = {} if output is None else encode_result(task._function, message, output)
        members |= result.members  # a task of django.tasks reports a lost return value there
        if "output" in members and "outputError" not in members:
            execute(set_output(leased_members(message.info), members["output"]))
        else:
            execute(query(_NO_OUTPUT, **leased_members(message.info), error=members.get("outputError", "")))


def _is_leased(message: Message) -> bool:
    """Report whether the function has not acknowledged the job in its own transaction."""
    state = execute(job("get_job_v1", message.reference, message.info.consumer_group)).state
    return state.value in ("running", "canceling")


@contextlib.contextmanager
def _keeping_progress(message: Message) -> Iterator[None]:
    """Store the last progress when the block ends, because an async function cannot use the connection."""
    reported = collections.deque[bytes](maxlen=1)
    try:
        with as_current_job(CurrentJob(message, reported.append, DatabaseLink())):
            yield
    finally:
        if reported and _is_leased(message):
            execute(query(_PROGRESS, **leased_members(message.info), progress=reported[0].decode()))


def _end(message: Message, status: str | None, **members: object) -> None:
    info = message.info
    ids = {"partition": str(info.partition_id), "id": stored_id(message), "lease": info.lease_id}
    execute(query(_END, **ids, consumers=info.consumer_group, status=status, **members))


@contextlib.contextmanager
def _survivable() -> Iterator[None]:
    """Keep a task's database error from aborting the transaction of a TestCase. After other errors, its writes stay."""
    connection = connections[alias()]
    savepoint = connection.savepoint()  # None outside a transaction
    try:
        yield
    except Exception:
        if savepoint and (connection.needs_rollback or not connection.is_usable()):
            connection.needs_rollback = False
            connection.savepoint_rollback(savepoint)
        raise
