"""Divides the jobs of enqueue_many into chunks, and tells its errors which item they concern."""

import re
from collections.abc import Callable, Mapping
from types import TracebackType
from typing import Any, Self

from .._core._types import RegentError
from ._enqueue import NewJob

_MAX_JOBS, _MAX_BYTES = 1000, 1 << 20
# One statement takes its locks in order, whereas several in one transaction can deadlock with those of another.
_LOCKING_LIMITS = 100_000, 64 << 20
_JOB_IN_ERROR = re.compile(r"\bjobs\[(\d+)]")


class Bulk[H]:
    """Use it in "with", and pass the handles of each chunk that it returns to stored."""

    def __init__(self, items: object, new_job: Callable[[Any], NewJob], in_transaction: bool):
        if isinstance(items, str | bytes | Mapping):
            raise TypeError(f"enqueue_many takes an iterable of jobs, not {type(items).__name__}")
        self.handles: list[H] = []
        self._new_job, self._in_transaction, self._limits = new_job, in_transaction, (_MAX_JOBS, _MAX_BYTES)
        self._chunk: list[NewJob] = []
        self._size = 0
        self._is_storing = False

    def add(self, item: object) -> list[NewJob]:
        """Take an item, and return the chunk before it if it does not fit in there."""
        job = self._new_job(item)
        size = job.size + sum(len(name) + len(value) for name, value in job.headers.items())
        if self._in_transaction and (job.unique or job.partition or "id" in job.options):
            self._limits = _LOCKING_LIMITS
        full = self.take() if len(self._chunk) == self._limits[0] or self._size + size > self._limits[1] else []
        self._chunk.append(job)
        self._size += size
        return full

    def take(self) -> list[NewJob]:
        chunk, self._chunk, self._size = self._chunk, [], 0
        self._is_storing = bool(chunk)
        return chunk

    def stored(self, handles: list[H]) -> None:
        self.handles += handles
        self._is_storing = False

    def __enter__(self) -> Self:
        return self

    def __exit__(self, _: object, error: BaseException | None, __: TracebackType | None) -> None:
        if error is None:
            return
        vars(error)["jobs"], start = self.handles, len(self.handles)
        if not self._is_storing:
            self._name_item(error, start + len(self._chunk))
        elif isinstance(error, RegentError):
            error.text = _JOB_IN_ERROR.sub(lambda found: f"jobs[{start + int(found[1])}]", error.text, count=1)
            error.args = RegentError(error.text, error.status, error.code).args
        elif found := _JOB_IN_ERROR.search(str(error)):  # a driver's error counts from the start of its chunk
            error.add_note(f"enqueue_many: this is jobs[{start + int(found[1])}] of the whole call")
        error.add_note(f"enqueue_many has stored the first {start} jobs; see the error's attribute jobs")

    @staticmethod
    def _name_item(error: BaseException, position: int) -> None:
        if type(error) in (TypeError, ValueError):
            error.args = (f"jobs[{position}]: {error}",)
        else:
            error.add_note(f"enqueue_many: this happened at jobs[{position}]")
