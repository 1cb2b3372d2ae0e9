"""Does for run_tasks what a server does for jobs with steps, on the test's connection."""

import json
from typing import Any
from urllib.parse import unquote

from asgiref.sync import sync_to_async

from .._core._encoding import encode_json
from .._core._exchange import Exchange, Request
from .._core._items import Encoded
from .._core._statement import query
from .._tasks._enqueue import NewJob, without
from .._tasks._journal_link import Link, items_of
from .._tasks._query import Jobs
from .._tasks._task import BaseTask
from ..testing._journal import next_waits
from ._client import DjangoScope, _as_request, regent
from ._database import execute, in_transaction

_LEASE = 'i."partitionId", i."offset", i."leaseId"'
_GROUP = 'p_group => i."consumerGroup"'
_CALL = "p_call => i.call"
_RETRY = 'p_error_type => i."errorType", p_may_retry => i."mayRetry" IS TRUE, p_retry_limit => i."retryLimit"'
_CALLS = {
    "open": f"log_open_journal_v1({_LEASE}, p_step => i.step, {_GROUP})",
    "record": f"log_record_result_v1({_LEASE}, i.name, i.value::json, i.error, {_GROUP}, {_RETRY}, {_CALL})",
    "await": f'log_await_entry_v1({_LEASE}, i.kind, i.name, i.number, i."timeoutMs", i.until, {_GROUP}, {_CALL})',
    "reopen": f"log_reopen_entry_v1({_LEASE}, i.kind, i.name, i.number, {_GROUP})",
    "end-mailbox": f"log_end_mailbox_v1({_LEASE}, {_GROUP})",
    "spawn": f"log_spawn_jobs_v1({_LEASE}, i.name, i.position, i.last, i.queue, i.payloads, i.jobs, i.items, "
    f"{_GROUP}, {_CALL})",
    "define": "ensure_job_queue_v1(i.queue, i.definition)",
    "children": "list_children_v1(i.reference, i.name, i.after)",
}
_REQUEST = """
SELECT coalesce(nullif(queen.{call}::text, ''), 'null')
FROM json_to_record(CAST($1 AS text)::json)
         AS i ("partitionId" uuid, "offset" bigint, "leaseId" text, "consumerGroup" text, step text, kind text,
               name text, number integer, value text, error text, "timeoutMs" bigint, until timestamptz,
               position integer, last boolean, queue text, payloads text[], jobs jsonb, items text[],
               definition jsonb, reference text, after text, "errorType" text, "mayRetry" boolean,
               "retryLimit" integer, call integer)"""

_EMIT = "SELECT queen.log_emit_v1(CAST($1 AS text)::json -> 'batches')::text"
_HOLD = """
SELECT to_json(queen.hold_jobs_v1(i."partitionId", i."leaseId", i.hold, i."delayMs", i."consumerGroup"))::text
FROM json_to_record(CAST($1 AS text)::json)
         AS i ("partitionId" uuid, "leaseId" text, "consumerGroup" text, hold text, "delayMs" bigint)"""

# The step would do nothing while a server is running one.
_LOCK_CHECKS = "SELECT count(pg_advisory_xact_lock(queen._lock_id(CAST($1 AS text)::json ->> 'name')))::text"

_CHECK = """
SELECT s.worked::text
FROM json_to_record(CAST($1 AS text)::json) AS i (rows integer), queen.log_check_jobs_step_v1(i.rows) AS s"""

_MAKE_CHILDREN_DUE = """
WITH due AS (
    UPDATE queen.log_timers SET fire_at = now()
    WHERE fire_at > now() AND headers::json ->> 'regent-parent' IS NOT NULL
      AND queue IN (SELECT json_array_elements_text(CAST($1 AS text)::json -> 'queues'))
    RETURNING 1)
SELECT count(*)::text FROM due"""

_WAITS = """
SELECT coalesce(json_agg(json_build_object('queue', q.name, 'partition_id', e.partition_id, 'offset', e."offset",
                                           'kind', e.kind, 'name', e.name, 'number', e.number)
                         ORDER BY e.until), '[]')::text
FROM queen.job_journal AS e
JOIN queen.log_partitions AS p ON p.id = e.partition_id
JOIN queen.queues AS q ON q.id = p.queue_id
WHERE e.state = 'waiting' AND e.until > clock_timestamp()
  AND q.name IN (SELECT json_array_elements_text(CAST($1 AS text)::json -> 'queues'))"""

_END_WAITS = """
WITH ended AS (
    UPDATE queen.job_journal AS e SET until = clock_timestamp()
    FROM json_to_recordset(CAST($1 AS text)::json -> 'waits')
             AS w (partition_id uuid, "offset" bigint, kind text, name text, number integer)
    WHERE (e.partition_id, e."offset", e.kind, e.name, e.number)
        = (w.partition_id, w."offset", w.kind, w.name, w.number))
SELECT 'null'"""


class DatabaseLink(Link):
    def send(self, request: Request) -> Any:
        *_, reference, action = request.path.split("/")
        if action == "emitted":
            return {"results": _as_request(query(_EMIT, batches=_emitted_rows(request.body)))}
        members: Any = request.body or {"reference": unquote(reference), **(request.params or {})}
        if action == "holds":
            return _as_request(query(_HOLD, **members))
        if action == "record":
            members = members | {"value": json.dumps(members.get("value"))}
        return _as_request(query(_REQUEST.format(call=_CALLS[action]), **members))

    async def send_async(self, request: Request) -> Any:
        return await sync_to_async(self.send)(request)

    def spawn(self, task: Any, jobs: list[NewJob], body: Encoded) -> Exchange[Any]:
        yield Request("/define", {"queue": task.name, "definition": task._definition})
        payloads = [json.dumps(job.data) for job in jobs]
        arguments = {"payloads": payloads, "jobs": without(body["jobs"], "payload"), "items": items_of(body)}
        return (yield Request("/spawn", body | arguments))


def _emitted_rows(body: Any) -> list[dict[str, Any]]:
    """Return the batches of a request in the form of queen._emitted_batch."""
    return [
        {name: batch[name] for name in ("offset", "step", "run", "batch")}
        | {"partition_id": batch["partitionId"], "lease_id": batch["leaseId"], "consumer_group": batch["consumerGroup"]}
        | {"items": encode_json(batch["values"]).decode(), "sizes": [len(encode_json(v)) for v in batch["values"]]}
        for batch in json.loads(body)["batches"]
    ]


def check_jobs() -> None:
    """Copy the results of children, wake the jobs whose waits are over, and cancel the children of canceled ones."""
    with in_transaction() as connection, connection.cursor() as cursor:
        for mode in "IMMEDIATE", "DEFERRED":  # a cancellation requests its checks at the commit, which a TestCase lacks
            cursor.execute(f"SET CONSTRAINTS queen.log_cancellations_apply {mode}")
        execute(query(_LOCK_CHECKS, name="job_checks"))
        while execute(query(_CHECK, rows=1000)):
            pass


def skip_ahead(tasks: list[BaseTask[Any, Any]]) -> bool:
    """End the sleeps and the delays of children, or else the earliest timeout. Report whether there were any."""
    queues = [task.name for task in tasks]
    delayed = execute(query(_MAKE_CHILDREN_DUE, queues=queues))
    if waits := next_waits(execute(query(_WAITS, queues=queues)), bool(delayed)):
        execute(query(_END_WAITS, waits=waits))
    for task in tasks:
        if any(wait["queue"] == task.name for wait in waits):  # its other jobs replay too, and wait again
            for job in Jobs[Any, Any](DjangoScope(regent, {task.name: task}, task.name), {"state": "postponed"}):
                job.retry()  # the query's own retry leaves out a job that waits
    return bool(delayed or waits)
