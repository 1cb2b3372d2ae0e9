"""Unit tests of tasks, without a server or a database."""

import asyncio
import contextlib
import inspect
import json
import sys
from collections.abc import Awaitable, Iterator, Sequence
from datetime import UTC, datetime
from typing import Any, overload

import httpx

from .. import AsyncRegent, Regent
from .._core._event_loops import running_loop
from .._core._middleware import Delivery
from .._core._types import Message
from .._django_support import _django
from .._operations._output import collecting_result
from .._worker._call import current_cancellation
from .._worker._current_job import CurrentJob, as_current_job
from ._captured_job import CapturedJob
from ._journal import next_waits, skips
from ._memory import Memory
from ._memory_link import MemoryLink
from ._redirect import replacing


class _Runner(Memory):
    """Calls the functions of the jobs in memory."""

    def finish(self, reference: str) -> None:
        for job in self._until_finished(reference):
            if job._source._function.is_async and running_loop():
                raise RuntimeError("wait would block the event loop that the job needs: await jobs.arun() first")
            with contextlib.suppress(Exception):  # wait reports a dead letter
                self.run(job)

    async def finish_async(self, reference: str) -> None:
        for job in self._until_finished(reference):
            with contextlib.suppress(Exception):
                await self.run_async(job)

    def _until_finished(self, reference: str) -> Iterator[CapturedJob]:
        if (job := self.find(reference)) is None:
            return
        if job.state == "scheduled":
            job._due = datetime.now(UTC)
        while (job._replaced_by or job)._is_waiting() or job.state == "canceling":
            holders = (self._holder(each) or each if each._awaits_key else each for each in job._needed_jobs())
            earlier = (other for each in holders for other in self.may_precede(each))
            candidates = (n for each in earlier for n in (each._needed_jobs() if each.state == "canceling" else [each]))
            if not (following := self.next_job(candidates)):
                return
            yield following

    def run(self, job: CapturedJob) -> None:
        if job._source._function.is_async:
            _block_on(self.run_async, job)
            return
        with self._running(job) as message, contextlib.ExitStack() as stack:
            for manager in _managers(job, message):
                stack.enter_context(manager)
            if inspect.isawaitable(output := job._source._call(message)):
                output = _block_on(_result, output)
            if output is not None:
                self.store_output(job, message, output)

    async def run_async(self, job: CapturedJob) -> None:
        if not job._source._function.is_async:
            await _in_thread(self.run, job)
            return
        with self._running(job) as message:
            async with contextlib.AsyncExitStack() as stack:
                for manager in _managers(job, message):
                    if hasattr(manager, "__enter__"):
                        stack.enter_context(manager)
                    else:
                        await stack.enter_async_context(manager)
                if (output := await job._source._call(message)) is not None:
                    self.store_output(job, message, output)

    @contextlib.contextmanager
    def _running(self, job: CapturedJob) -> Iterator[Message]:
        def keep_progress(text: bytes) -> None:
            job._members["progress"] = json.loads(text)

        with self.attempt(job) as message, collecting_result(message.info.lease_id, message.info.offset) as result:
            cancellation = current_cancellation.set(job._cancellation)
            try:
                with as_current_job(CurrentJob(message, keep_progress, MemoryLink(self, job))):
                    yield message
                job._members |= result.members  # a task of django.tasks reports a lost return value there
            except Exception as error:
                MemoryLink(self, job).set_final_holds(message, error)
                raise
            finally:
                current_cancellation.reset(cancellation)


def _managers(job: CapturedJob, message: Message) -> Iterator[Any]:
    delivery = Delivery(message.queue, message.info.consumer_group, [message], message.attempt)
    return (layer(delivery) for layer in job._source.client._middleware.handler)


async def _result(awaitable: Awaitable[object]) -> object:
    return await awaitable


async def _in_thread(function: Any, argument: object) -> None:
    if _django.loaded():  # so that the ORM uses the connection of the test
        await sys.modules["asgiref.sync"].sync_to_async(function)(argument)
    else:
        await asyncio.to_thread(function, argument)


def _block_on(function: Any, argument: object) -> Any:
    if running_loop():
        raise RuntimeError("an async job cannot run while the event loop is blocked: use await jobs.arun()")
    if _django.loaded():  # so that the async ORM uses the connection of the test
        return sys.modules["asgiref.sync"].async_to_sync(function)(argument)
    return asyncio.run(function(argument))


class CapturedJobs(Sequence[CapturedJob]):
    """The jobs that were enqueued, in that order, whether or not they have run. Duplicates are not among them."""

    def __init__(self, runner: _Runner):
        self._runner = runner

    @overload
    def __getitem__(self, index: int) -> CapturedJob: ...
    @overload
    def __getitem__(self, index: slice) -> list[CapturedJob]: ...
    def __getitem__(self, index: int | slice) -> CapturedJob | list[CapturedJob]:
        return self._runner.jobs[index]

    def __len__(self) -> int:
        return len(self._runner.jobs)

    def __repr__(self) -> str:
        return repr(self._runner.jobs)

    def of(self, task: Any) -> list[CapturedJob]:
        """Return the jobs of one task, which can also be one of django.tasks."""
        if not hasattr(task, "using"):
            raise TypeError(f"of takes a task, not {type(task).__name__}")
        return [job for job in self if _identity(job.task) is _identity(task)]

    def run(self, *, scheduled: bool = False) -> int:
        """Run the jobs that are due, and those that they enqueue, one at a time. Return how many have succeeded.

        Priorities, order and handler middleware apply, but the timeouts of tasks, limits and cron do not. The first
        error is raised after it has been recorded. The next call makes the retry, if the task allows one, or calls
        on_failure.

        scheduled makes the jobs due that are waiting for their time when the call begins. It also lifts earlier holds,
        ends every sleep and the delay of every child, and lets a wait time out when nothing else can run.
        """
        succeeded = 0
        for job in self._due(scheduled):
            self._runner.run(job)
            succeeded += job.state == "completed"
        return succeeded

    async def arun(self, *, scheduled: bool = False) -> int:
        """Do the same as run in an async test. Plain functions run in a thread."""
        succeeded = 0
        for job in self._due(scheduled):
            await self._runner.run_async(job)
            succeeded += job.state == "completed"
        return succeeded

    def _due(self, scheduled: bool) -> Iterator[CapturedJob]:
        for waiting in self if scheduled else ():
            if not waiting._journal.waiting:
                waiting._due = min(waiting._due, datetime.now(UTC))
        if scheduled:
            self._runner.holds.clear()
        for _ in skips():
            while job := self._runner.next_job(j for j in self._runner.unfinished() if not self._runner.is_on_hold(j)):
                yield job
            if not (scheduled and self._skip_ahead()):
                return

    def _skip_ahead(self) -> bool:
        """End the sleeps and the delays of children, or else the earliest timeout. Report whether there were any."""
        waiting = [job for job in self if job._is_waiting() and not job._is_due(datetime.now(UTC))]
        delayed = [job for job in waiting if job._parent and job.state == "scheduled"]
        for child in delayed:
            child._due = datetime.now(UTC)
        waits = [wait for job in waiting if (wait := job._journal.waiting) and "until" in wait]
        for wait in next_waits(sorted(waits, key=lambda wait: wait["until"]), bool(delayed)):
            wait["until"] = datetime.now(UTC).isoformat()
        return bool(delayed or waits)


def _identity(task: Any) -> object:
    """A task and its copies from using have the same."""
    return getattr(task, "_plain", None) or task.func


@contextlib.contextmanager
def capture(client: Regent | AsyncRegent) -> Iterator[CapturedJobs]:
    """Keep the jobs of a client's tasks in memory, also those that are enqueued within a transaction.

    Payloads are checked as usual, and handles, unique keys, ids and progress work. A handle's wait runs its job, with
    any retries and children. Jobs with steps replay from memory, and take signals. A rollback does not remove a job.
    The client makes no connection and starts no server, so its other requests raise RuntimeError.
    """
    runner = _Runner()
    settings: Any = {"base_url": "http://localhost", "transport": httpx.MockTransport(runner.respond)}
    with replacing(client, httpx.Client(**settings), httpx.AsyncClient(**settings), runner):
        yield CapturedJobs(runner)
