"""The jobs that a query returns."""

import json
from datetime import datetime
from typing import Any, Generic, TypeVar

from .._core._types import Priority
from ._filter import ListedState
from ._job import AsyncJobHandle, JobHandle, _Handle
from ._task import BaseTask

V = TypeVar("V", covariant=True)
R = TypeVar("R", covariant=True)


class _Listed(_Handle[R], Generic[V, R]):
    task: str
    """The name of its task."""
    state: ListedState
    payload: V | None
    """The stored value: a single argument itself, or else a dict of them by name. None after a payload_error."""
    arguments: dict[str, Any]
    """The arguments that were given, always by name. It is empty after a payload_error."""
    payload_error: str | None
    """Why the payload cannot be decoded."""
    payload_text: str | None
    """The payload as JSON, unless it is lost or cannot be decrypted."""
    id: str
    key: str | None
    priority: Priority
    attempts: int
    last_error: str | None
    """At most its first 1,000 characters."""
    enqueued_at: datetime | None
    """It is renewed when a delay ends and by a redrive. A dead letter that has outlived its retention has None."""
    run_at: datetime | None
    started_at: datetime | None
    finished_at: datetime | None
    worker: str | None
    parent: str | None
    """The reference of the job that has spawned it; see Regent.job."""
    progress: Any
    """The JSON that the function has last given to set_progress."""
    output: R | None
    output_error: str | None
    """Why the function's result could not be stored, or cannot be read."""

    def __init__(self, task: BaseTask[Any, Any], row: dict[str, Any]):
        super().__init__(task, row["reference"])
        self.task, self.state, self.id, self.key = row["task"], row["state"], row["id"], row.get("key")
        self.priority, self.attempts = row["priority"], row.get("attempts") or 0
        self.last_error, self.worker = row.get("lastError"), row.get("worker")
        times = (row.get(name) for name in ("enqueuedAt", "runAt", "startedAt", "finishedAt"))
        self.enqueued_at, self.run_at, self.started_at, self.finished_at = (
            datetime.fromisoformat(text) if text else None for text in times
        )
        self.parent = row.get("parent")
        self.output, self.progress, self.output_error = None, None, row.get("outputError")
        try:
            stored = (json.loads(row.get(name) or "null") for name in ("outputText", "progressText"))
            self.output, self.progress = self._decode(*stored)
            if self.state == "completed":
                self._result(self.output)  # fails where wait would
        except Exception as error:  # the application's types can raise anything
            self.output_error = f"the output or progress cannot be decoded: {error}"
        self.payload, self.arguments, self.payload_error = None, {}, row.get("payloadError")
        self.payload_text = None if self.payload_error else row["payloadText"]
        if self.payload_text is not None:
            try:
                value = task._function.read(json.loads(self.payload_text), row.get("headers") or {})
                self.payload, self.arguments = value, task._describe(value)[1]
            except Exception as error:  # the application's types can raise anything
                self.payload_error = f"the payload does not match the type that task {self.task!r} takes: {error}"

    def __repr__(self) -> str:
        return f"<{self.state} job {self.id} of task {self.task!r}>"


class ListedJob(_Listed[V, R], JobHandle[R]):
    """A job as a query has found it. The attributes do not change; status returns the current state."""


class AsyncListedJob(_Listed[V, R], AsyncJobHandle[R]):
    """A ListedJob of an AsyncRegent."""
