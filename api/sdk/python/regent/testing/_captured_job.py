"""One job in memory."""

import itertools
import json
import uuid
from collections.abc import Callable, Iterator
from datetime import UTC, datetime, timedelta
from typing import Any, Literal

from .._core._encoding import encode_json
from .._core._items import Encoded, new_id
from .._core._reference import build_reference
from .._core._types import Message
from .._tasks._arguments import ARGUMENTS_HEADER
from .._tasks._enqueue import NewJob
from .._tasks._payload_key import payload_key
from .._tasks._task import BaseTask
from .._worker._lease import Cancellation
from .._worker._own_ack import CAPTURED_LEASE
from .._worker._task_failure import application_headers
from ._journal import Journal
from ._message import message as new_message

_Source = BaseTask[Any, Any]
_CallHook = Callable[["CapturedJob", str], "CapturedJob | None"]
_Awaited = Literal["function", "cancellation of children", "children", "hook"]

DEFAULT_RETRY_LIMIT = 12

_WAITING = "scheduled", "pending", "retrying", "postponed"

_sequence = itertools.count()


class CapturedJob:
    """A job that capture has kept instead of storing it."""

    task: Any
    """Its task, as it was defined."""
    payload: Any
    """What the function receives, after its way through JSON. For a task with arguments, a dict of them by name."""
    arguments: dict[str, Any]
    """The arguments that were given, by name."""
    options: dict[str, Any]
    """The options that were given to enqueue or using, except within. Durations are in seconds."""
    reference: str
    """Identifies it, for the task's method job."""
    state: str
    """As in its status."""

    def __init__(self, source: _Source, job: NewJob, sent: Encoded, offset: int, call_hook: _CallHook):
        """sent is the job as the push middleware has left it."""
        self._source, self._offset, self._priority = source, offset, job.priority or "normal"
        self._id: str = sent.get("transactionId") or new_id()
        self._partition, self._headers = job.partition or "Default", sent.get("headers", {})
        self._text, self._key = encode_json(job.data), unique_key(job)
        self.payload, self.options = self._value(), dict(job.options)
        self.task, self.arguments = source._describe(self.payload)
        self.reference = build_reference(source.name, self._partition, self._id, str(offset))
        now = datetime.now(UTC)
        self._due: datetime = job.options.get("at") or now + timedelta(seconds=job.options.get("delay", 0))
        self.state = "scheduled" if self._due > now else "pending"
        self._place = max(self._due, now), next(_sequence)  # in the order of its key
        self._enqueued_at = now
        self._is_debounced = bool(sent.get("debounceKey"))
        self._was_timer = False  # when it ended
        expires = None if job.expires is None else max(self._due, now) + timedelta(seconds=job.expires)
        self._expires_at: datetime | None = job.options.get("expires_at", expires)
        self._attempts = self._failures = 0
        self._members: dict[str, Any] = {"lastError": None}  # of its status
        self._skipped: list[CapturedJob] = []  # by one_run_per, in its latest attempt
        self._replaced_by: CapturedJob | None = None
        self._journal, self._call_hook = Journal(), call_hook
        self._parent: CapturedJob | None = None
        self._awaits_key = False  # it is a child whose unique key was taken
        self._is_shared = False  # an enqueue has been its duplicate, so a parent cannot cancel it
        self._is_released = False  # its parent has tried to, and counts it as canceled
        self._was_delivered = self._is_forced = False
        self._awaited: _Awaited = "function"  # while it is canceling
        self._hook_job: CapturedJob | None = None  # that of its on_cancel
        self._hook_of: CapturedJob | None = None  # the reverse

    def __repr__(self) -> str:
        arguments = ", ".join(f"{name}={value!r}" for name, value in self.arguments.items())
        return f"<{self.state} job {self._source.name}({arguments})>"

    def _value(self) -> Any:
        return self._source._function.read(json.loads(self._text), self._headers)

    def _is_waiting(self) -> bool:
        """Report whether it is still to be run. It may turn out to have expired."""
        waiting = self.state in _WAITING
        # Memory ends one that may need a hook.
        if self._is_too_late() and self._members["lastError"] is None and not self._defers_cancellation():
            self._expire()
            return False
        return waiting

    def _expire(self) -> None:
        self._members |= {"expired": True, "lastError": "the job expired before it started"}
        self._begin_cancellation()

    def _is_too_late(self) -> bool:
        """Report whether it waits for an attempt that its expiry rules out."""
        return self.state in _WAITING and self._expires_at is not None and self._expires_at <= datetime.now(UTC)

    def _is_due(self, now: datetime) -> bool:
        return self._due <= now or self._journal.is_ready()

    def _descendants(self) -> Iterator[CapturedJob]:
        for child in self._journal.children():
            yield child
            yield from child._descendants()

    def _ancestors(self) -> Iterator[CapturedJob]:
        job = self
        while job._parent:
            yield (job := job._parent)

    def _needed_jobs(self) -> Iterator[CapturedJob]:
        """Yield this job and those that may have to run before it ends."""
        for job in self, *self._descendants():
            yield job
            if job._hook_job:
                yield from job._hook_job._needed_jobs()

    def _is_unfinished(self) -> bool:
        return self._is_waiting() or self.state in ("running", "canceling")

    def _is_canceled(self) -> bool:
        return self.state == "canceling" or self._status()["state"] == "canceled"

    def _is_scheduled(self) -> bool:
        return self._is_waiting() and self.state == "scheduled" and self._due > datetime.now(UTC)

    def _was_requested_after(self, other: CapturedJob) -> bool:
        return self._place[1] > other._place[1]

    def _holds_key(self) -> bool:
        will_expire = self._is_scheduled() and self._expires_at and self._expires_at <= self._due
        return self._is_unfinished() and not will_expire and not self._is_too_late()

    def _end(self, state: str, **members: object) -> None:
        self.state, self._was_timer = state, self.state == "scheduled" and self._due > datetime.now(UTC)
        self._members |= members | {"finishedAt": datetime.now(UTC).isoformat()}
        for other in self._skipped:
            if state != "canceled" and other._is_waiting():
                other.state, other._replaced_by = "completed", self
        for waiter in filter(None, (self._hook_of, *self._ancestors())):
            if waiter.state == "canceling":
                waiter._continue_cancellation()

    def _has_cancel_hook(self) -> bool:
        return "on_cancel" in self._source._hooks

    def _defers_cancellation(self) -> bool:
        return self._was_delivered and any(job._has_cancel_hook() for job in (self, *self._ancestors()))

    def _is_cancelable_letter(self) -> bool:
        """Report whether it is a dead letter that a hook must undo or wait for, or that of a hook on_cancel."""
        is_awaited = self._has_cancel_hook() or self._hook_of or (self._journal.spawns and self._defers_cancellation())
        return self.state == "dead_letter" and bool(is_awaited)

    def _cancel(self, force: bool = False) -> None:
        """Cancel the job unless it has ended for good, and its descendants."""
        self._is_forced |= force and self.state not in ("completed", "canceled")
        if self._is_cancelable_letter():
            self._place = datetime.now(UTC), next(_sequence)  # it returns to the order of its key, as in a redrive
            self._begin_cancellation()
        elif self._is_waiting():
            self._begin_cancellation()
        elif self.state == "running" or (self.state == "canceling" and self._awaited == "function"):
            self.state, self._awaited, self._cancellation.found = "canceling", "function", True
            if self._is_forced or not self._defers_cancellation():
                self._cancellation.interrupts = True
                self._cancel_children(force)
        elif self.state != "canceling":
            self._cancel_children(force)
        elif force:
            self._cancel_children(force)
            if self._hook_job:
                self._hook_job._cancel(force)
            self._continue_cancellation()

    def _cancel_children(self, force: bool) -> None:
        for child in self._journal.children():
            child._cancel_as_child(force)

    def _cancel_as_child(self, force: bool = False) -> None:
        if self._is_shared and self._is_unfinished() and self.state != "canceling":
            self._is_released, self._parent = True, None
        else:
            self._cancel(force)

    def _begin_cancellation(self) -> None:
        """Cancel a job whose function is not running."""
        if self._defers_cancellation():
            self.state, self._awaited = "canceling", "children"
            self._members.pop("finishedAt", None)
            self._continue_cancellation()
        else:
            self._end("canceled")
            self._cancel_children(self._is_forced)

    def _continue_cancellation(self) -> None:
        """End a canceling job after its children, and then after its hook."""
        if self.state == "canceling" and self._awaited == "children":
            self._awaited = "cancellation of children"  # each that ends at once calls this again
            self._cancel_children(self._is_forced)
            self._awaited = "children"
            if any(job._is_unfinished() for job in self._descendants()):
                return
            self._awaited = "hook"
            if not self._is_forced and (hook_job := self._call_hook(self, "on_cancel")):
                self._hook_job, hook_job._hook_of = hook_job, self
        has_hook_ended = not self._hook_job or self._hook_job.state in ("completed", "canceled")
        if self.state == "canceling" and self._awaited == "hook" and has_hook_ended:
            self._end("canceled")

    def _is_caught(self) -> bool:
        return bool(self._parent and self._parent._journal.has_gone_past(self))

    def _is_last_attempt(self) -> bool:
        limit = self._source._settings.retry_limit
        return self._failures >= (DEFAULT_RETRY_LIMIT if limit is None else limit)

    def _redrive(self) -> None:
        """Make a dead letter a new pending job."""
        self._due = self._enqueued_at = datetime.now(UTC)
        self.state, self._place, self._expires_at = "pending", (self._due, next(_sequence)), None
        self._attempts = self._failures = 0
        self._members, self._skipped = {"lastError": None}, []
        self._is_forced, self._hook_job = False, None

    def _start(self) -> Message:
        self._cancellation, self._journal.waiting = Cancellation(), None
        self._journal.awaits_forgotten = False
        self._was_delivered = True
        self._journal.emitted.retract("")
        self._due = min(self._due, datetime.now(UTC))  # a wait can end early
        self.state, self._attempts = "running", self._attempts + 1
        self._members["startedAt"] = datetime.now(UTC).isoformat()
        message = new_message(
            json.loads(self._text),
            attempt=self._attempts,
            queue=self._source.name,
            headers=self._headers,
            consumer_group=self._source._settings.group,
            has_journal=self._journal.has_steps(),
            last_attempt=self._is_last_attempt(),
            lease_id=CAPTURED_LEASE,
            offset=self._offset,
            partition=self._partition,
            transaction_id=self._id,
        )
        message.value = self._value()  # a copy, so that the function cannot change what the test sees
        return message

    def _status(self) -> dict[str, Any]:
        """Return the server's response."""
        job, waiting = self, self._is_waiting()
        while job._replaced_by:
            job = job._replaced_by
        status = unknown_status(self.reference) | job._members | {"state": job.state, "attempts": job._attempts}
        status |= {"queue": self._source.name, "partition": self._partition, "transactionId": self._id}
        status |= {"offset": self._offset, "consumerGroup": self._source._settings.group}
        if waiting and self._due > datetime.now(UTC):
            status["runAt"] = self._due.isoformat()
        return status | ({"expiresAt": self._expires_at.isoformat()} if self._expires_at else {})

    def _notice(self) -> Encoded:
        """Return the message for one of the task's hooks."""
        error = self._members["lastError"] or ""
        texts = {"error": error[:2000], "reference": self.reference, "dead-letter": str(uuid.uuid4())}
        if ARGUMENTS_HEADER in self._headers:
            texts["arguments"] = self._headers[ARGUMENTS_HEADER]
        failure = {f"regent-failure-{name}": text for name, text in texts.items()}
        return {"headers": application_headers(self._headers) | failure}


def unique_key(job: NewJob) -> str | None:
    return payload_key(job.data) if job.unique is True else job.unique or None


def unknown_status(reference: str) -> dict[str, Any]:
    nulls = "attempts", "consumerGroup", "deadLetterId", "lastError", "offset", "partitionId", "runAt", "worker"
    texts = dict.fromkeys(("queue", "partition", "transactionId"), "")
    return {**dict.fromkeys(nulls), **texts, "reference": reference, "state": "unknown", "limited": False}
