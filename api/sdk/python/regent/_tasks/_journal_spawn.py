"""Enqueues the children of a job, one chunk at a time."""

import time
from collections.abc import AsyncIterable, Callable, Iterable, Mapping, Sized
from typing import Any, NamedTuple

from .._core._decoders import Decoder
from .._core._headers import with_middleware
from .._core._journal_errors import Suspended
from ._bulk import Bulk
from ._enqueue import NewJob, as_messages, without
from ._journal_run import Key, Run, Work, misuse, require_run
from ._task import BaseTask, PreparedJob

_MAX_PAUSE = 1  # after this many seconds, the next item of an iterator does not wait for a full chunk


class Source(NamedTuple):
    """What a spawn needs to know of the children's task."""

    task: BaseTask[Any, Any]
    new_job: Callable[[Any], NewJob]
    """Returns the job for an item."""
    decode: Decoder
    """Returns what the parent sees of an output."""
    identify: Callable[[NewJob], object] | None = None
    """Returns the value by which a later run recognizes a job, if its id or payload has a generated part."""


def source_of(task: BaseTask[Any, Any]) -> Source:
    return Source(task, task._new_item, task._decode_for_parent)


def source_of_call(task: BaseTask[Any, Any], prepare: Callable[[], PreparedJob]) -> Source:
    """Return the source of a single child. It ignores the item, and checks the arguments only if it is enqueued."""

    def new_job(_: None) -> NewJob:
        if (job := prepare())._task._within is not None:
            raise TypeError("a spawn cannot be combined with within")
        return job._task._new_job(job)

    return source_of(task)._replace(new_job=new_job)


def spawn(source: Source, name: str, items: Iterable[object]) -> tuple[Run, str, Decoder]:
    """Return the arguments of the handle."""
    run = require_run("spawn")
    run.require_free_loop("await aspawn or aspawn_many")
    with run.call("spawn", name) as key:
        if not run.drive(run.entry(key)):
            chunks = _Chunks(run, source, name, items, Iterable)
            try:
                for item in items:
                    run.drive(chunks.add(item))
                run.drive(chunks.finish())
            except Suspended:
                run.drive(chunks.flush())
                raise
    return run, name, source.decode


async def spawn_async(
    source: Source, name: str, items: Iterable[object] | AsyncIterable[object]
) -> tuple[Run, str, Decoder]:
    run = require_run("aspawn")
    async with run.call_async("spawn", name) as key:
        if not await run.drive_async(run.entry(key)):
            chunks = _Chunks(run, source, name, items, Iterable | AsyncIterable)
            try:
                if isinstance(items, AsyncIterable):
                    async for item in items:
                        await run.drive_async(chunks.add(item))
                else:
                    for item in items:
                        await run.drive_async(chunks.add(item))
                await run.drive_async(chunks.finish())
            except Suspended:
                await run.drive_async(chunks.flush())
                raise
    return run, name, source.decode


class _Chunks:
    """Keeps only the items that have not been sent."""

    def __init__(self, run: Run, source: Source, name: str, items: object, accepted: Any):
        if source.task._within is not None:
            run.refuse(f"spawn {name!r} cannot be combined with within")
        if isinstance(items, str | bytes | Mapping) or not isinstance(items, accepted):
            run.refuse(f"spawn {name!r} takes an iterable of jobs, not {type(items).__name__}")
        self._run, self._source, self._name = run, source, name
        self._bulk = Bulk[None]((), source.new_job, in_transaction=False)
        self._may_pause = not isinstance(items, Sized)
        self._read = self._sent = 0
        self._sent_at = time.monotonic()

    def add(self, item: object) -> Work[None]:
        self._run.check()
        with misuse(self._run, f"jobs[{self._read}] of spawn {self._name!r}"):
            full = self._bulk.add(item)
        self._read += 1
        if full:
            yield from self._send(full)
        elif self._may_pause and time.monotonic() > self._sent_at + _MAX_PAUSE:
            yield from self.flush()

    def flush(self) -> Work[None]:
        if jobs := self._bulk.take():
            yield from self._send(jobs)

    def finish(self) -> Work[None]:
        self._run.check()  # an iterator that has caught a suspension has not reached its end
        yield from self._send(self._bulk.take(), last=True)

    def _send(self, jobs: list[NewJob], last: bool = False) -> Work[None]:
        run, task, identify = self._run, self._source.task, self._source.identify
        messages = as_messages(task.name, jobs)

        def request() -> Work[None]:
            body = run.lease | {"name": self._name, "queue": task.name, "position": self._sent, "last": last}
            body["call"] = run.position(Key("spawn", self._name))
            body["jobs"] = without(messages, "queue")
            if identify and jobs:
                body["items"] = list(map(identify, jobs))
            yield from run.ask(run.link.spawn(task, jobs, body))

        yield from with_middleware(task.client._middleware, messages, request())
        self._sent, self._sent_at = self._sent + len(jobs), time.monotonic()
