"""The status, cancellation and retry of single jobs."""

import base64
from collections.abc import Callable
from dataclasses import dataclass
from datetime import datetime
from typing import Any, Generic, Literal, TypeVar

from .._core._encoding import to_text
from .._core._exchange import Exchange, Request, members, segment
from .._core._reference import build_reference, require_reference
from ..rest.models.job import Job
from ..rest.types import Unset

R = TypeVar("R", covariant=True)

State = Literal[
    "scheduled",
    "pending",
    "running",
    "retrying",
    "postponed",
    "canceling",
    "canceled",
    "completed",
    "dead_letter",
    "unknown",
]


@dataclass(frozen=True)
class JobStatus(Generic[R]):
    """What has become of a job."""

    state: State
    """retrying means that it has failed, and postponed that it waits for a time, a signal or children."""
    attempts: int | None
    last_error: str | None
    output: R | None
    run_at: datetime | None
    """The time of its timer or of its next retry."""
    worker: str | None
    started_at: datetime | None = None
    """When it was last delivered."""
    finished_at: datetime | None = None
    output_error: str | None = None
    """Why the function's result could not be stored."""
    progress: Any = None
    """The JSON that the function has last given to set_progress."""
    expired: bool = False
    """The job is canceled because its expiry has passed."""
    expires_at: datetime | None = None
    output_pending: bool = False
    """The function has completed the job in its own transaction, and its result has yet to be stored."""


def status_of(job: Job, decode: Callable[[Any, Any], tuple[Any, Any]] | None = None) -> JobStatus[Any]:
    """Convert a response. decode converts its output and its progress, which otherwise stay JSON."""
    output, progress = (None if isinstance(value, Unset) else value for value in (job.output, job.progress))
    if decode:
        output, progress = decode(output, progress)
    return JobStatus(
        state="postponed" if job.postponed else job.state.value,
        attempts=job.attempts,
        last_error=job.last_error,
        output=output,
        run_at=job.run_at,
        worker=job.worker,
        started_at=job.started_at or None,
        finished_at=job.finished_at or None,
        output_error=job.output_error or None,
        progress=progress,
        expired=bool(job.expired),
        expires_at=job.expires_at or None,
        output_pending=bool(job.output_pending),
    )


def job_reference(queue: str, partition: str | None, id: str) -> str:
    """Return the reference of a job from the queue, partition and id of its push or timer.

    The job is found within the deduplication window or among the newest messages of its partition. The reference that a
    push returns has no such limit.
    """
    if not (text := to_text("id", id)):
        raise ValueError("id must not be empty")
    return build_reference(queue, to_text("partition", partition), text, "")


def fields_of(reference: str) -> list[str]:
    """Return the queue, partition, id and position of a reference."""
    return base64.urlsafe_b64decode(require_reference(reference) + "==").decode().split("\x1f")


def queue_of(reference: str) -> str | None:
    """Return the queue that a reference names, or None if it is not a reference."""
    try:
        parts = fields_of(reference)
    except ValueError:
        return None
    return parts[0] if len(parts) >= 4 else None


def status(reference: str, *, group: str | None = None) -> Exchange[Job]:
    return _call("GET", reference, "", group)


def cancel(reference: str, *, group: str | None = None, force: bool = False) -> Exchange[Job]:
    return _call("POST", reference, "/cancel", group, force=check_force(force) or None)


def check_force(force: bool) -> bool:
    if not isinstance(force, bool):
        raise TypeError(f"force must be True or False, not {force!r}")
    return force


def retry(reference: str, *, group: str | None = None) -> Exchange[Job]:
    return _call("POST", reference, "/retry", group)


def _call(method: str, reference: str, action: str, group: str | None, **params: object) -> Exchange[Job]:
    path = f"/api/v1/jobs/{segment(require_reference(reference))}{action}"
    params = members(consumerGroup=group or None, **params)
    response: Any = yield Request(path, params=params, repeatable=True, method=method)
    return Job.from_dict(response)
