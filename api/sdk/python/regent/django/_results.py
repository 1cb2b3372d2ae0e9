"""Reads the result of a job of django.tasks."""

from typing import Any

from .._core._decoders import decoder
from .._core._reference import timer_key
from .._core._statement import query
from .._operations._jobs import fields_of
from .._sql import _statements
from .._sql._statements import Operation
from .._tasks._job import capture_of
from ..rest.models.job import Job
from ._calls import Call, Error, Record, task_of, task_result
from ._client import regent
from ._database import execute

_STATUSES = {
    "scheduled": "READY",
    "pending": "READY",
    "retrying": "READY",
    "running": "RUNNING",
    "canceling": "RUNNING",
    "completed": "SUCCESSFUL",
    "dead_letter": "FAILED",
    "canceled": "FAILED",
}

_TIMER = """
SELECT coalesce((SELECT t.payload::text FROM queen.get_timer_v1(i.queue, i.id) AS t), 'null')
FROM json_to_record(CAST($1 AS text)::json) AS i (queue text, id text)"""

_MESSAGE = """
SELECT coalesce((SELECT m.payload::text FROM queen.read_v2(i.queue, i.partition, i.at, 1) AS m WHERE m."offset" = i.at),
                'null')
FROM json_to_record(CAST($1 AS text)::json) AS i (queue text, partition text, at bigint)"""

_ARRIVAL = """
SELECT coalesce(queen.log_find_jobs_v1(jsonb_build_object('queue', i.queue), i.id) #>> '{jobs,0,payloadText}', 'null')
FROM json_to_record(CAST($1 AS text)::json) AS i (queue text, id text)"""

_DEAD_LETTER = """
SELECT coalesce((SELECT d.payload FROM queen.get_dead_letter_v1(i.id) AS d), 'null')
FROM json_to_record(CAST($1 AS text)::json) AS i (id uuid)"""

_decode_call, _decode_record = decoder(Call), decoder(Record)


def read(source: Any, id: str, reference: str) -> Any:
    """Return the TaskResult of a job of a QueueTask, or None if it is gone."""
    capture = capture_of(regent)
    job, payload = capture.stored(reference) if capture else execute(_find(reference, source._settings.group))
    # A result whose output has expired must not look like one that has returned None.
    if payload is None or (
        job.state.value == "completed" and not (job.output or job.output_pending or job.output_error)
    ):
        return None
    call, status = _decode_call(payload), "RUNNING" if job.output_pending else _STATUSES[job.state.value]
    return task_result(task_of(call, source.backend, source.django_queue), id, status, call, decode_record(job))


def decode_record(job: Job) -> Record:
    """Return what the attempts have stored, and add what they could not, such as the error of a crash."""
    record: Record = _decode_record(job.output) if job.output else Record()
    record.output_error = record.output_error or job.output_error or None
    recorded, state = len(record.worker_ids), job.state.value
    record.count_attempts(job.attempts or 0, job.worker)
    if state == "canceled":
        reason = None if job.attempts else job.last_error  # that of an expired job
        record.errors.append(Error("regent.JobCanceled", reason or "the job was canceled"))
    elif state in ("retrying", "dead_letter") and job.last_error and (job.attempts != recorded or not record.errors):
        record.errors.append(Error("builtins.Exception", job.last_error))
    return record


def _find(reference: str, group: str) -> Operation[tuple[Job, Any]]:
    """Return a job and its payload, which is None if it is gone."""
    job = yield from _statements.job("get_job_v1", reference, group)
    if job.state.value == "completed" and not job.output:
        job = yield from _statements.job("get_job_v2", reference, group)  # it tells if the output is pending or lost
    payload = None
    if job.state.value == "scheduled":
        _, partition, id, _ = fields_of(reference)
        key = timer_key(None if partition == "Default" else partition, id)
        if (payload := (yield from query(_TIMER, queue=job.queue, id=key))) is not None:
            return job, payload
        job = yield from _statements.job("get_job_v1", reference, group)  # the timer has just fired
    if job.state.value != "unknown" and job.offset is not None:
        payload = yield from query(_MESSAGE, queue=job.queue, partition=job.partition, at=job.offset)
    elif job.state.value in ("pending", "canceled"):  # it has not been moved into the log yet
        payload = yield from query(_ARRIVAL, queue=job.queue, id=job.transaction_id)
    if payload is None and job.dead_letter_id:  # it outlives its message
        payload = yield from query(_DEAD_LETTER, id=str(job.dead_letter_id))
    return job, payload
