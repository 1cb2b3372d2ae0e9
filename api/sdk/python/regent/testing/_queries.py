"""Applies the filter of a query to the jobs in memory, as the stored functions in 3_jobs/job_search do."""

import json
from datetime import datetime
from typing import Any

import httpx

from .._tasks._arguments import ARGUMENTS_HEADER
from ._captured_job import CapturedJob

Row = dict[str, Any]

CHANGED_STATES = {
    "cancel": ("scheduled", "pending", "running", "retrying", "postponed", "dead_letter"),
    "retry": ("retrying", "postponed"),
    "redrive": ("dead_letter",),
}


def refusal(action: str, request: Row) -> str | None:
    """Return why the server would refuse a change."""
    if wrong := [s for s in request.get("state", "").split(",") if s and s not in CHANGED_STATES[action]]:
        return f"state must be {' or '.join(CHANGED_STATES[action])}, not {json.dumps(wrong[0])}"
    if not request.keys() & {"task", "state", "error", "partition", "match", "from", "to"}:
        return "a change of the jobs of all tasks needs a filter, such as task or state"
    return None


def applies_to(action: str, job: CapturedJob, row: Row, request: Row) -> bool:
    """Report whether a change counts a job that matches its filter."""
    only_if_named = {"retry": "postponed", "cancel": "dead_letter"}.get(action)
    if row["state"] not in CHANGED_STATES[action] or (row["state"] == only_if_named and "state" not in request):
        return False
    if action == "cancel" and _is_hook(job):
        return bool(request.get("task") == row["queue"])
    if action == "cancel" and "task" not in request and any(map(_is_hook, job._ancestors())):
        return False
    return not job._replaced_by


def _is_hook(job: CapturedJob) -> bool:
    return job._source.name.endswith((".on_cancel", ".on_failure"))


def reason_to_keep(action: str, job: CapturedJob, request: Row) -> str | None:
    """Return why a change leaves a job that it counts."""
    if action == "cancel" and job.state == "dead_letter" and not job._is_cancelable_letter():
        return "its task has no on_cancel"
    if action != "redrive":
        return None
    step = request.get("fromStep")
    if (forgotten := job._journal.to_forget(step)) is None:
        return f"it has no step, wait or spawn {json.dumps(step)}"
    if "a redrive needs from_step" in (job._members["lastError"] or ""):
        failures = {key for key, entry in job._journal.entries.items() if _is_failure(key[0], entry)}
        # Without one, a value has had the wrong type.
        waits = {key for key in forgotten if key[0] in ("signal_wait", "mailbox_wait")}
        if step is None or not forgotten & (failures or waits):
            return "it would fail again, because it has run steps after its failure; rewind it further with from_step"
    if job._is_caught() and not request.get("includeCaught"):
        return "a parent has continued without the job"
    return None


def _is_failure(kind: str, entry: Row) -> bool:
    if kind == "child_wait" and entry["state"] == "completed":
        return bool(entry["value"]["failed"])
    return entry["state"] in ("failed", "timed_out")


def select(jobs: list[CapturedJob], request: Row) -> list[tuple[CapturedJob, Row]]:
    """Return the matching jobs with their rows, the newest first. A canceled timer leaves no stored job."""
    rows = [(job, _row(job)) for job in sorted(jobs, key=lambda job: job._place[1], reverse=True)]
    return [(job, row) for job, row in rows if not job._was_timer and _matches(job, row, request)]


def page(found: list[tuple[CapturedJob, Row]], request: Row) -> httpx.Response:
    """Answer with the first of the found jobs, or all without a limit. A cursor is the number of the next job."""
    if after := request.get("after"):
        if not after.isdecimal():
            text = "after is not a cursor of this list and sort order"
            return httpx.Response(400, json={"error": text, "code": "QN400"})
        found = [(job, row) for job, row in found if job._place[1] <= int(after)]
    limit = request.get("limit", len(found))
    cursor = str(found[limit][0]._place[1]) if limit < len(found) else None
    return httpx.Response(200, json={"jobs": [row for _, row in found[:limit]], "next": cursor})


def _row(job: CapturedJob) -> Row:
    status, data = job._status(), json.loads(job._text)
    state = status["state"].replace("canceling", "running")
    if state == "scheduled" and not job._is_scheduled():
        state = "pending"
    same = "attempts", "lastError", "runAt", "startedAt", "finishedAt", "outputError"
    return {name: status.get(name) for name in same} | {
        "task": data["task"] if hasattr(job._source, "django_queue") else job._source.name,
        "queue": job._source.name,
        "reference": job.reference,
        "state": state,
        "id": job._id,
        "key": None if job._partition == "Default" else job._partition,
        "priority": job._priority,
        "enqueuedAt": job._enqueued_at.isoformat(),
        "headers": job._headers,
        "payloadText": job._text.decode(),
        "parent": job._headers.get("regent-parent"),
        "progressText": json.dumps(status.get("progress")),
        "outputText": json.dumps(status.get("output")),
    }


def _matches(job: CapturedJob, row: Row, request: Row) -> bool:
    actual = row | {"partition": job._partition, "uniqueKey": job._key}
    if any(request[name] != actual[name] for name in request.keys() & {"queue", "id", "partition", "uniqueKey"}):
        return False
    if request.get("task", row["task"]) not in (row["task"], row["queue"]):
        return False
    if "state" in request and row["state"] not in request["state"].split(","):
        return False
    if "error" in request and request["error"] not in (row["lastError"] or ""):
        return False
    at = datetime.fromisoformat(row["finishedAt"] or row["enqueuedAt"])
    if "from" in request and at < datetime.fromisoformat(request["from"]):
        return False
    if "to" in request and at >= datetime.fromisoformat(request["to"]):
        return False
    if "match" not in request:
        return True
    match = json.loads(request["match"])
    signature = json.loads(request["parameters"]).get(row["task"])
    return any(_contains(value, match, is_top=True) for value in _readings(job, signature))


def _readings(job: CapturedJob, signature: Row | None) -> list[Any]:
    """Return the values to which a match applies."""
    data = json.loads(job._text)
    if signature is None:
        return [data]
    first = signature["names"][0] if signature.get("bare") else None
    if signature.get("django"):
        data = dict(zip(signature["names"], data["args"], strict=False)) | data["kwargs"]
    elif ARGUMENTS_HEADER not in job._headers:
        data = {first: data}
    named = signature["defaults"] | data
    if first not in named:
        return [named]
    others = {name: value for name, value in named.items() if name != first}
    return [named, named[first] | others if isinstance(named[first], dict) else named[first]]


def _contains(value: Any, part: Any, is_top: bool = False) -> bool:
    """Follow the operator @> of jsonb."""
    if isinstance(part, dict):
        return isinstance(value, dict) and all(n in value and _contains(value[n], p) for n, p in part.items())
    if isinstance(part, list):
        return isinstance(value, list) and all(any(_contains(v, p) for v in value) for p in part)
    if is_top and isinstance(value, list):
        return _contains(value, [part])
    return isinstance(value, bool) == isinstance(part, bool) and bool(value == part)
