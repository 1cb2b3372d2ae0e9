"""The status, cancellation and retry of single jobs."""

import base64
from typing import Any

from .._core._encoding import to_text
from .._core._exchange import Caller, Exchange, Request, members, segment
from .._core._reference import build_reference, require_reference
from ..rest.models.job import Job
from ..rest.types import Unset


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


def status(self: Caller, reference: str | Unset, *, group: str | None = None) -> Exchange[Job]:
    """Do the same as job(reference).status(), which is preferred, and return the server's response."""
    return _call("GET", reference, "", group)


def cancel(self: Caller, reference: str | Unset, *, group: str | None = None, force: bool = False) -> Exchange[Job]:
    """Do the same as job(reference).cancel(), which is preferred, and return the server's response."""
    return _call("POST", reference, "/cancel", group, force=check_force(force) or None)


def check_force(force: bool) -> bool:
    if not isinstance(force, bool):
        raise TypeError(f"force must be True or False, not {force!r}")
    return force


def retry(self: Caller, reference: str | Unset, *, group: str | None = None) -> Exchange[Job]:
    """Do the same as job(reference).retry(), which is preferred, and return the server's response."""
    return _call("POST", reference, "/retry", group)


def _call(method: str, reference: str | Unset, action: str, group: str | None, **params: object) -> Exchange[Job]:
    path = f"/api/v1/jobs/{segment(require_reference(reference))}{action}"
    params = members(consumerGroup=group or None, **params)
    response: Any = yield Request(path, params=params, repeatable=True, method=method)
    return Job.from_dict(response)
