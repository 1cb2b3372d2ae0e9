"""The job that a task's enqueue returns."""

import asyncio
import logging
import math
import operator
import time
from collections.abc import AsyncIterator, Callable, Iterator, Mapping
from typing import Any, Generic, Protocol, TypeVar, cast

import httpx

from .._core import _http
from .._core._event_loops import running_loop
from .._core._exchange import Caller, Exchange, Resource, drive, drive_async, run, run_async
from .._core._types import RegentError
from .._django_support import _django_slots
from .._operations import _jobs, _journal
from .._operations._emitted import EmittedItem, item_of
from .._operations._jobs import JobStatus, status_of
from .._operations._journal import JournalEntry
from .._sql import _first_use, _statements
from .._worker._current_job import running_job
from .._worker._slots import Loan, current_loan
from .._worker._worker import is_interrupted, raise_if_interrupted
from ..rest.models.job import Job
from ..rest.models.redrive_job_response import RedriveJobResponse
from ._blocking_wait import BlockingWait
from ._children import ChildOutcome, outcome_of
from ._enqueue import Enqueued, NewJob
from ._follower import ENDINGS, LONGEST_WAIT, Follower, Update
from ._function import MISMATCH, TaskFunction
from ._journal_link import is_undecryptable
from ._options import TaskSettings

R = TypeVar("R", covariant=True)

_INTERRUPTIBLE_WAIT = 1  # for a request whose caller must notice a timeout or a stop
_CANCELING = (
    "regent: job was not enqueued: the job with its id has been canceled; give it another id or a time (task=%r)"
)


class JobFailed(Exception):
    """Raised by wait for a job whose state is dead_letter, canceled or unknown."""

    __module__ = "regent"

    def __init__(self, text: str, status: JobStatus[Any]):
        super().__init__(text, status)
        self.status = status

    def __str__(self) -> str:
        return str(self.args[0])


class NoOutput(Exception):
    """Raised by wait for a job that has completed, but whose function's result could not be stored."""

    __module__ = "regent"


class _Task(Protocol):
    name: str
    _settings: TaskSettings
    _function: TaskFunction

    @property
    def client(self) -> Caller: ...


class Capturing(Protocol):
    """Keeps the jobs of a client in memory; see regent.testing.capture."""

    def add(self, task: Any, jobs: list[NewJob]) -> list[Enqueued]: ...
    def finish(self, reference: str) -> None: ...
    async def finish_async(self, reference: str) -> None: ...
    def stored(self, reference: str) -> tuple[Job, Any]: ...


def capture_of(client: Caller) -> Capturing | None:
    return getattr(client, "_capture", None)


class _Handle(Generic[R]):
    reference: str
    """Identifies the job. Store it to get the job back from the method job of the task or the client."""
    duplicate: bool
    """Whether the id or the unique key was taken when it was enqueued. The handle then refers to the first job."""
    canceling: bool
    """Whether it repeats the id of a job that is canceled or has expired, so that the work may not be done."""

    _mismatch: TypeError | None = None  # of the output in the latest status

    def __init__(
        self, task: _Task, reference: str, unseen_for: float = 0, duplicate: bool = False, canceling: bool = False
    ):
        """unseen_for is how long wait takes the state unknown to mean that the job is not visible yet."""
        self._task, self.reference, self._unseen_for, self.duplicate = task, reference, unseen_for, duplicate
        self.canceling = canceling
        if canceling:
            logging.getLogger("regent").warning(_CANCELING, task.name)

    def __repr__(self) -> str:
        return f"<job {self.reference} of task {self._task.name!r}>"

    def _call(self, operation: Callable[..., Exchange[Job]], **options: bool) -> Exchange[JobStatus[R]]:
        job = yield from operation(self.reference, group=self._task._settings.group, **options)
        return self._status_of(job)

    def _status_of(self, job: Job) -> JobStatus[R]:
        if job.state != "unknown":
            self._unseen_for = 0
        return status_of(job, self._decode)

    def _decode(self, output: Any, progress: Any) -> tuple[R | None, Any]:
        """Return the output as the function's return type, and the progress."""
        self._mismatch = None
        if output is None:
            return None, progress
        decode = self._task._function.decode_output
        try:
            return decode(output), progress
        except MISMATCH as error:  # usually the function has reported its progress with set_output
            self._mismatch = TypeError(f"the output does not match the type that {self._task.name!r} returns: {error}")
            return None, output if progress is None else progress

    def _result(self, output: R | None) -> R:
        """Return the output of a completed job. One of another type stays only if the function has returned None."""
        if self._mismatch and output is None:
            try:
                self._task._function.decode_output(None)
            except MISMATCH:
                raise self._mismatch from None
        return cast(R, output)

    def _known_tasks(self) -> Mapping[str, Any]:
        return getattr(self._task.client, "_tasks", {})

    def _outcomes(self, children: list[dict[str, Any]]) -> list[ChildOutcome[Any]]:
        """The children of a spawn have one task. If this program lacks that, their outputs stay JSON."""
        task = children and self._known_tasks().get(_jobs.queue_of(children[0]["reference"]) or "")
        return [outcome_of(child, task._decode_for_parent if task else lambda output: output) for child in children]

    def _poller(self) -> Caller:
        """Return a client without retries, which could outlast the timeout of wait."""
        poller = Resource(self._task.client)
        poller._tries = 1
        return poller

    def _update(self, follower: Follower, longest: float) -> Exchange[Update]:
        return follower.ask_server(self.reference, self._task._settings.group, longest)

    def _follow(self, follower: Follower, longest: float = LONGEST_WAIT) -> Exchange[Update | None]:
        """Make one request that waits for news. Return None during an outage."""
        try:
            update = yield from self._update(follower, longest)
        except (RegentError, httpx.TransportError) as error:
            if not _http.transient(error) or is_undecryptable(error):
                raise
            follower.note_outage(error)
            return None
        follower.accept(update)
        return update

    def _latest(self, follower: Follower) -> JobStatus[R]:
        assert follower.job
        return self._status_of(follower.job)

    def _outcome(self, follower: Follower) -> R:
        """Return or raise what wait does for a job that has ended."""
        status, subject = self._latest(follower), f"the job of task {self._task.name!r}"
        if status.state != "completed":
            raise JobFailed(f"{subject} has failed: {self._describe(status)}", status)
        if status.output_error:
            raise NoOutput(f"{subject} has completed, but its result cannot be stored: {status.output_error}")
        return self._result(status.output)

    def _next_delay(self, follower: Follower) -> float:
        """Return the time until the next request, or raise TimeoutError."""
        if not follower.is_late():
            return follower.next_delay()
        outage, seconds = follower.outage, follower.timeout or 0
        latest = f"its status cannot be read: {outage}" if outage else self._describe(self._latest(follower))
        raise TimeoutError(f"the job of task {self._task.name!r} has not finished after {seconds:g} s: {latest}")

    def _news(self, follower: Follower, seen: JobStatus[R] | None) -> JobStatus[R] | None:
        """Return the latest status if watch must yield it after seen."""
        if follower.outage or follower.is_unseen() or (status := self._latest(follower)).output_pending:
            return None
        watched = operator.attrgetter("state", "attempts", "progress")
        return None if seen and watched(seen) == watched(status) else status

    def _is_last_page(self, follower: Follower, page: dict[str, Any]) -> bool:
        """Report whether emitted ends, or raise JobFailed for a job that is unknown."""
        if follower.state == "unknown" and follower.has_ended():
            self._outcome(follower)
        return bool(page.get("ended")) and page["state"] != "unknown"

    def _describe(self, status: JobStatus[R]) -> str:
        text = f"its state is {status.state}"
        if status.output_pending:
            return f"{text}, but its function has not returned"
        if status.state == "unknown" and 0 < self._unseen_for < math.inf:
            return f"{text}; the transaction that enqueued it may be open or rolled back"
        return f"{text}, and its last error is {status.last_error}" if status.last_error else text


class JobHandle(_Handle[R]):
    """One job of a task. Until the transaction that enqueued it commits, its state is unknown."""

    def status(self) -> JobStatus[R]:
        """Return the job's state, attempts, last error and output."""
        return run(self._task.client, self._call(_jobs.status))

    def cancel(self, *, force: bool = False) -> JobStatus[R]:
        """Cancel the job and return its status. canceling means that it has not ended yet, and will not be retried.

        If its task or that of an ancestor has on_cancel, what is running ends by itself, then the job's children end,
        and then its hook runs. A dead letter of a task with on_cancel is canceled in the same way. force interrupts
        whatever runs in the job, its descendants and its hook, and skips the hooks.
        """
        return run(self._task.client, self._call(_jobs.cancel, force=force))

    def retry(self) -> JobStatus[R]:
        """End the job's back-off and return its status."""
        return run(self._task.client, self._call(_jobs.retry))

    def redrive(self, *, from_step: str | None = None, dry_run: bool = False) -> RedriveJobResponse:
        """Run a dead letter again, and return the entries of its journal as kept and forgotten.

        It forgets the failed step or wait that has ended the job. With from_step, it also forgets the step, wait or
        spawn of that name and all later ones, and the steps that run again get new keys. dry_run changes nothing.

        If the job is not a dead letter, RegentError has the status 409.
        """
        return run(self._task.client, _journal.redrive(self.reference, _journal.redrive_request(from_step, dry_run)))

    def send_signal(self, name: str, value: object = None, *, within: object = None) -> bool:
        """Send a signal for the job's wait_for_signal, which it may call before or afterward.

        The first signal of each name counts. For a later one, the result is True, which means a duplicate. value is up
        to 1 MiB of JSON. within is a handle that Regent.within accepts; on an encrypted task, value must then be None.

        If the job is unknown, RegentError has the status 404, and if it is completed or canceled, 409. With within, the
        driver raises SQLSTATE QN404 or QN409.
        """
        client, text = self._task.client, _journal.signal_value(name, value)
        if within is None or capture_of(client):
            return run(client, _journal.send_signal(self.reference, name, text))
        return drive(_statements.signal(self.reference, name, text), _first_use.synchronous(client, within))

    def send(self, value: object, *, id: str | None = None, within: object = None) -> bool:
        """Add up to 1 MiB of JSON to the job's mailbox, from which it receives each value once, in order.

        The first value with each id counts. For a later one, the result is True, which means a duplicate. within is as
        in send_signal.

        RegentError has the status 409 if the task has no mailbox, or if the job has closed it, has ended or is being
        canceled. It has 404 if the job is unknown, and 413 if its journal has no room. With within, the driver raises
        SQLSTATE QN409, QN404 or QN413.
        """
        client, text = self._task.client, _journal.mailbox_value(value, id)
        if within is None or capture_of(client):
            return run(client, _journal.send(self.reference, text, id))
        return drive(_statements.send(self.reference, text, id), _first_use.synchronous(client, within))

    def unread(self) -> list[Any]:
        """Return the values of the job's mailbox that neither receive nor close_mailbox has returned, as JSON."""
        return _journal.unread_values(self.journal())

    def journal(self) -> list[JournalEntry]:
        """Return the job's steps, waits, signals and spawns in the order of the function's calls."""
        return run(self._task.client, _journal.read_journal(self.reference, _journal.journal_page))

    def children(self, name: str) -> list[ChildOutcome[Any]]:
        """Return the outcomes of the children of the job's spawn with this name, in the order of enqueueing.

        The list is empty if the job has not reached that spawn. An output has the type that the child's task returns,
        or is JSON if the client does not have that task. If the job is unknown, RegentError has the status 404.
        """
        read = _journal.read_children(self.reference, name, _journal.children_page)
        return self._outcomes(run(self._task.client, read))

    def wait(self, timeout: float | None = None) -> R:
        """Return the job's output when it has completed, or None if it has none.

        After an enqueue within a transaction, it waits up to ten seconds for the commit. A task that calls it gives up
        its slot of max_running meanwhile, and afterward waits for one.

        Raises:
            JobFailed: The job is a dead letter, canceled or unknown.
            NoOutput: It has completed, but what the function has returned could not be stored.
            TimeoutError: It has not finished after timeout seconds. It is not canceled.
            RuntimeError: An async function has called it, and so blocks the event loop that must run the job.
        """
        if capture := capture_of(self._task.client):
            capture.finish(self.reference)
            timeout = 0
        loan: Loan | None = None
        may_wait, blocking = False, BlockingWait(self._task.name)
        is_cleanup, follower = is_interrupted(), Follower(timeout, self._unseen_for)
        longest = _INTERRUPTIBLE_WAIT if running_job.get(None) or running_loop() else LONGEST_WAIT
        try:
            self._poll(follower, longest, lent=False)
            while not follower.has_ended():
                delay = self._next_delay(follower)
                if not is_cleanup:
                    raise_if_interrupted()
                if not loan and (loan := current_loan.get()):
                    # A handler that keeps its connection may hold locks that the others wait for, so it resumes at
                    # once. So does one that blocks an event loop, whose other handlers could not give back their slots.
                    may_wait = not running_loop() and _django_slots.give_up_connections()
                    if not may_wait:
                        _django_slots.replace_connection(loan)
                    loan.begin_wait(running_loop())
                time.sleep(delay)
                if self._poll(follower, longest, lent=may_wait) and follower.job:
                    blocking.check(follower.job.state.value, follower.job.worker)
            return self._outcome(follower)
        finally:
            if loan:
                loan.end_wait(lambda: not may_wait or is_interrupted())
                _django_slots.forget(loan)

    def watch(self, timeout: float | None = None) -> Iterator[JobStatus[R]]:
        """Yield the status now, and then whenever its state, attempts or progress change, until the job has ended.

        It can miss a short state. The last status is completed, dead_letter, canceled or unknown. After timeout seconds
        it raises TimeoutError.
        """
        follower, seen = Follower(timeout, self._unseen_for), None
        while True:
            run(self._poller(), self._follow(follower))
            if status := self._news(follower, seen):
                yield (seen := status)
                if status.state in ENDINGS:
                    return
            if (capture := capture_of(self._task.client)) and follower.end:
                capture.finish(self.reference)
                follower.end = 0
            else:
                time.sleep(self._next_delay(follower))

    def emitted(self, *, after: str | None = None, timeout: float | None = None) -> Iterator[EmittedItem]:
        """Yield the values that the job emits as they arrive, from the first or behind the item whose cursor is after.

        It can begin before the job does, continues during an outage, and ends when the job has ended and all values are
        read. status then tells how it has ended.

        Raises:
            JobFailed: The job is unknown.
            TimeoutError: It has not ended after timeout seconds. With 0, the items that are stored are yielded first.
        """
        if capture := capture_of(self._task.client):
            capture.finish(self.reference)
            timeout = 0
        follower = Follower(timeout, self._unseen_for, wants_values=True, after=after)
        while True:
            update = run(self._poller(), self._follow(follower))
            page = (update and update.page) or {}
            yield from map(item_of, page.get("items", ()))
            if self._is_last_page(follower, page):
                return
            time.sleep(self._next_delay(follower))

    def _poll(self, follower: Follower, longest: float, lent: bool) -> Update | None:
        """Make a request for wait. lent means that the caller has given up its slot and its connections."""
        return run(self._poller(), self._follow(follower, longest))


class AsyncJobHandle(_Handle[R]):
    """One job of a task of an AsyncRegent. The methods are those of JobHandle."""

    async def status(self) -> JobStatus[R]:
        return await run_async(self._task.client, self._call(_jobs.status))

    async def cancel(self, *, force: bool = False) -> JobStatus[R]:
        return await run_async(self._task.client, self._call(_jobs.cancel, force=force))

    async def retry(self) -> JobStatus[R]:
        return await run_async(self._task.client, self._call(_jobs.retry))

    async def redrive(self, *, from_step: str | None = None, dry_run: bool = False) -> RedriveJobResponse:
        request = _journal.redrive_request(from_step, dry_run)
        return await run_async(self._task.client, _journal.redrive(self.reference, request))

    async def send_signal(self, name: str, value: object = None, *, within: object = None) -> bool:
        client, text = self._task.client, _journal.signal_value(name, value)
        if within is None or capture_of(client):
            return await run_async(client, _journal.send_signal(self.reference, name, text))
        execute = _first_use.asynchronous(client, within)
        return await drive_async(_statements.signal(self.reference, name, text), execute)

    async def send(self, value: object, *, id: str | None = None, within: object = None) -> bool:
        client, text = self._task.client, _journal.mailbox_value(value, id)
        if within is None or capture_of(client):
            return await run_async(client, _journal.send(self.reference, text, id))
        return await drive_async(_statements.send(self.reference, text, id), _first_use.asynchronous(client, within))

    async def unread(self) -> list[Any]:
        return _journal.unread_values(await self.journal())

    async def journal(self) -> list[JournalEntry]:
        return await run_async(self._task.client, _journal.read_journal(self.reference, _journal.journal_page))

    async def children(self, name: str) -> list[ChildOutcome[Any]]:
        read = _journal.read_children(self.reference, name, _journal.children_page)
        return self._outcomes(await run_async(self._task.client, read))

    async def watch(self, timeout: float | None = None) -> AsyncIterator[JobStatus[R]]:
        follower, seen = Follower(timeout, self._unseen_for), None
        while True:
            await run_async(self._poller(), self._follow(follower))
            if status := self._news(follower, seen):
                yield (seen := status)
                if status.state in ENDINGS:
                    return
            if (capture := capture_of(self._task.client)) and follower.end:
                await capture.finish_async(self.reference)
                follower.end = 0
            else:
                await asyncio.sleep(self._next_delay(follower))

    async def emitted(self, *, after: str | None = None, timeout: float | None = None) -> AsyncIterator[EmittedItem]:
        if capture := capture_of(self._task.client):
            await capture.finish_async(self.reference)
            timeout = 0
        follower = Follower(timeout, self._unseen_for, wants_values=True, after=after)
        while True:
            update = await run_async(self._poller(), self._follow(follower))
            page = (update and update.page) or {}
            for item in page.get("items", ()):
                yield item_of(item)
            if self._is_last_page(follower, page):
                return
            await asyncio.sleep(self._next_delay(follower))

    async def wait(self, timeout: float | None = None) -> R:
        if capture := capture_of(self._task.client):
            await capture.finish_async(self.reference)
            timeout = 0
        loan: Loan | None = None
        is_cleanup, follower = is_interrupted(), Follower(timeout, self._unseen_for)
        longest = _INTERRUPTIBLE_WAIT if running_job.get(None) else LONGEST_WAIT
        try:
            await run_async(self._poller(), self._follow(follower, longest))
            while not follower.has_ended():
                delay = self._next_delay(follower)
                if not is_cleanup:
                    raise_if_interrupted()  # a plain function may run this in an event loop of its own
                if not loan and (loan := current_loan.get()):
                    loan.begin_wait()
                await asyncio.sleep(delay)
                await run_async(self._poller(), self._follow(follower, longest))
            return self._outcome(follower)
        finally:
            if loan:
                task = asyncio.current_task()
                await loan.end_wait_async(lambda: is_interrupted() or bool(task and task.cancelling()))
