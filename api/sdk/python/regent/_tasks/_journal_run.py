"""One call of the function of a task with steps, which is called a run.

A run can be stopped: by a wait, by its worker, by misuse or by an error of the journal. From then on no step starts,
every call raises the reason, and the run ends with it, whatever the function does.
"""

import asyncio
import collections
import contextlib
import contextvars
import inspect
import threading
import time
import uuid
from collections.abc import AsyncIterator, Awaitable, Callable, Generator, Iterator
from concurrent.futures import Future
from typing import Any, NamedTuple, NoReturn, TypeVar

from .._core._event_loops import running_loop
from .._core._journal_errors import RecordedFailure, Suspended
from .._core._outcome import JobCanceled, Postpone
from .._core._steps import Request, Steps, drive, drive_async, single
from .._core._types import DeadLetter, LeaseLost, Message, RegentError
from .._operations._journal import check_name
from .._operations._output import leased_members
from .._worker._current_job import CurrentJob, current_job, running_job
from .._worker._lease import error_text
from .._worker._own_ack import ack_refusals
from .._worker._worker import current_worker, raise_if_canceled
from ._journal_link import Link, WorkerLink

T = TypeVar("T")

Work = Generator[Request | Future[None], Any, T]
"""Yields requests, and futures to wait for, so that one definition serves plain and async functions."""

Entry = dict[str, Any]

_WAITS = ("sleep", "signal_wait", "child_wait")
_REPEATABLE = ("signal_wait", "child_wait")


class Key(NamedTuple):
    kind: str
    name: str
    number: int = 0


current_step: contextvars.ContextVar["tuple[Run | None, str]"] = contextvars.ContextVar("regent.step")
"""The run and the name of the step whose function is running."""


class Run:
    """Its methods can be called from several threads and event loops at once."""

    id: uuid.UUID
    """That of the journal, once it is open."""

    def __init__(self, message: Message, link: Link):
        self.message, self.link, self.lease = message, link, leased_members(message.info)
        self.loop: asyncio.AbstractEventLoop | None = None  # that of an async function
        self.has_executed = self.has_failed = False  # a step
        self.failures: dict[str, BaseException] = {}  # the errors of the failed steps, until a wait records them
        self.failed_wait: tuple[BaseException, Key] | None = None  # until the next call
        self.is_canceled = False
        self.verdict: BaseException | None = None  # what a stopped run has ended with, until the worker takes it
        self._lock = threading.Lock()
        self._entries: dict[Key, Entry] | None = None
        self._opening: Future[None] | None = None
        self._uses = collections.Counter[tuple[str, str]]()
        self._calls: dict[Future[None], Key] = {}  # those in progress
        self._wait: Key | None = None  # the one in progress
        self._reason: BaseException | None = None  # why it has been stopped
        self._resume_at = 0.0  # after a suspension, as time.monotonic counts
        self._has_step_beside_wait = False  # one has succeeded after a wait had begun
        self._stopped_steps: set[str] = set()
        self._has_ended = False

    def stop(self, reason: BaseException, delay: float = 0) -> NoReturn:
        """The first reason counts, except that an error replaces a suspension."""
        with self._lock:
            if self._reason is None or (isinstance(self._reason, Suspended) and not isinstance(reason, Suspended)):
                self._reason, self._resume_at = reason, time.monotonic() + delay
            reason = self._reason
        if (step := current_step.get(None)) and step[0] is self:
            self._stopped_steps.add(step[1])
        raise reason

    def refuse(self, text: str) -> NoReturn:
        self.stop(DeadLetter(text))

    def check(self) -> None:
        """Raise an error if no further work may start."""
        if self._reason:
            raise self._reason
        if self._has_ended:
            raise RuntimeError("the function of the job has already ended")
        try:
            if self.is_canceled:
                self.link.note_cancellation(self.message)
                raise JobCanceled("the job was canceled")
            raise_if_canceled()
        except Exception as error:
            self.stop(error)

    def check_step(self, name: str) -> None:
        """Follow the function of a step. It counts unless the run was stopped inside it, even if it has caught that."""
        if self._reason and name in self._stopped_steps:
            raise self._reason

    def note_success(self) -> None:
        """Follow a step that this run has executed and recorded."""
        with self._lock:
            self._has_step_beside_wait |= bool(self._wait or self._reason)

    def require_free_loop(self, instead: str) -> None:
        """Precede a call that blocks."""
        if (loop := running_loop()) and loop in (self.loop, self.link.loop):
            self.refuse(f"this call would block the event loop: in an async function, use {instead}")

    @contextlib.contextmanager
    def call(self, kind: str, name: str) -> Iterator[Key]:
        """Surround a step, wait or spawn."""
        if (step := current_step.get(None)) and step[0] is self:
            self.refuse(f"step {step[1]!r} cannot contain another step, a wait or a spawn")
        self.check()
        with misuse(self, _describe(kind)):
            check_name(name)
        ended = Future[None]()
        ended.set_running_or_notify_cancel()  # so that a task that waits for it cannot cancel it
        with self._lock:
            key, other = Key(kind, name, self._uses[kind, name]), self._wait
            self._uses[kind, name] += 1
            self._calls[ended], self.failed_wait = key, None
            if kind in _WAITS and not other:
                self._wait = key
        try:
            if key.number and kind not in _REPEATABLE:
                self.refuse(f"the name {name!r} is used for more than one {kind}; in a loop, add a number to it")
            if kind in _WAITS and other:
                self.refuse(f"a job cannot wait for two things at once, here {other.name!r} and {name!r}")
            yield key
        finally:
            with self._lock:
                del self._calls[ended]
                if self._wait is key:
                    self._wait = None
            ended.set_result(None)

    @contextlib.asynccontextmanager
    async def call_async(self, kind: str, name: str) -> AsyncIterator[Key]:
        try:
            with self.call(kind, name) as key:
                yield key
        except Suspended:  # it would make a TaskGroup cancel the steps that are running
            await self.drive_async(self._finish_calls("step"))
            raise

    def drive(self, work: Work[T]) -> T:
        return drive(work, lambda each: each.result() if isinstance(each, Future) else self.link.send(each))

    async def drive_async(self, work: Work[T]) -> T:
        def answer(each: Request | Future[None]) -> Awaitable[object]:
            return asyncio.wrap_future(each) if isinstance(each, Future) else self.link.send_async(each)

        return await drive_async(work, answer)

    def entry(self, key: Key) -> Work[Entry | None]:
        """Return the entry of a call if it had ended before this run. Of concurrent calls, one opens the journal."""
        while self._entries is None:
            with self._lock:
                other, opening = self._opening, self._opening or Future[None]()
                if not other:
                    opening.set_running_or_notify_cancel()
                    self._opening = opening
            if other:
                yield other
            else:
                yield from self._open(opening)
            self.check()
        return self._entries.pop(key, None)

    def has_entry(self, key: Key) -> bool:
        """Report whether entry would return one without a request."""
        return key in (self._entries or ())

    def _open(self, opening: Future[None]) -> Work[None]:
        try:
            if self._entries is None:
                journal = yield from self.post("open")
                self.id = uuid.UUID(journal["journalId"])
                self._entries = {Key(e["kind"], e["name"], e["number"]): e for e in journal["entries"]}
        finally:
            self._opening = None
            opening.set_result(None)

    def post(self, action: str, **members: object) -> Work[Any]:
        return self.ask(single(Request(f"/api/v1/journal/{action}", self.lease | members)))

    def ask(self, requests: Steps[Any]) -> Work[Any]:
        """Return the last response. An error stops the run."""
        try:
            response = yield from requests
        except Exception as error:
            self.stop(_as_reason(error))
        self.is_canceled |= bool(response and response.get("canceled"))
        return response

    def _finish_calls(self, kind: str | None = None) -> Work[None]:
        with self._lock:
            calls = [ended for ended, key in self._calls.items() if kind in (None, key.kind)]
        for ended in calls:  # noqa: UP028 - the iterator of a list cannot receive a value
            yield ended

    def end(self, error: BaseException | None) -> Work[None]:
        """Follow the function. Raise an error if the job must not end as the function has."""
        self._has_ended = True
        try:
            if error is not None and not all(isinstance(each, Exception | Suspended) for each in _leaves(error)):
                return  # a cancellation or an exit must not wait
            yield from self._finish_calls()
            if isinstance(self._reason, Suspended):
                self._reason.__traceback__ = None  # in a cycle, it would keep the function's variables
                # This step has failed beside the wait, which may never end unless a retry repeats the step.
                self.verdict = next((each for each in self.failures.values() if isinstance(each, Exception)), None)
                if self.verdict:
                    raise self.verdict
                # The suspension may have kept the next step from starting, which the wait may need. A replay starts it.
                delay = 0 if self._has_step_beside_wait else max(self._resume_at - time.monotonic(), 0)
                self.verdict = Postpone(delay, str(self._reason))
                raise self.verdict from None
            if self._reason:
                self.verdict = self._reason
                raise self.verdict
            failures = [each for each in _leaves(error) if isinstance(each, RecordedFailure)]
            if self.failed_wait and self.failed_wait[0] in failures:
                yield from self.post("reopen", **self.failed_wait[1]._asdict())
            if failures and failures[0] is not error:
                raise DeadLetter(error_text(failures[0])) from error
        finally:
            del ack_refusals[self.lease["leaseId"], self.lease["offset"]]
            self._reason = self.failed_wait = None  # their tracebacks refer to this run
            self.failures = {}


def _describe(kind: str) -> str:
    return {"signal_wait": "signal", "child_wait": "spawn"}.get(kind, kind)


def _leaves(error: BaseException | None) -> list[BaseException]:
    if isinstance(error, BaseExceptionGroup):
        return [leaf for each in error.exceptions for leaf in _leaves(each)]
    return [] if error is None else [error]


def _as_reason(error: Exception) -> Exception:
    if not isinstance(error, RegentError) or error.status not in (400, 409, 413):
        return error
    reason = LeaseLost(error.text) if error.status == 409 else DeadLetter(error.text)
    reason.__cause__ = error
    return reason


@contextlib.contextmanager
def misuse(run: Run | None, subject: str) -> Iterator[None]:
    """Make a dead letter of a job whose arguments fail the checks in the block, because a retry would repeat them."""
    try:
        yield
    except (TypeError, ValueError, ArithmeticError, RecursionError) as error:
        if run is None:
            raise
        run.refuse(f"{subject}: {error}")


def find_run() -> Run | None:
    """Return the run of the current job, or None outside a job."""
    if (reference := running_job.get(None)) is None:
        return None
    if (job := reference()) is None:
        raise RuntimeError("the function of the job has already ended")
    if job._run is None:
        job._misuse = DeadLetter("steps, sleeps, signals and child jobs need a task with steps=True")
        raise job._misuse
    run: Run = job._run
    return run


def require_run(function: str) -> Run:
    if (run := find_run()) is None:
        raise RuntimeError(
            f"{function} works only in a job, or in a thread that has a copy of its context; in a unit test, use "
            "regent.testing.capture"
        )
    return run


def call_function(has_steps: bool, function: Callable[..., object], *args: object) -> Any:
    """Call the function of the current job, and return its result or an awaitable for that."""
    job = current_job()
    run = _begin(job) if has_steps else None
    try:
        value = function(*args)
    except BaseException as error:
        if run:
            run.drive(run.end(error))
        _raise_misuse(job, error)
        raise
    if value is not None and inspect.isawaitable(value):
        return _finish(job, run, value)
    if run:
        run.drive(run.end(None))
    _raise_misuse(job)
    return value


def _begin(job: CurrentJob) -> Run:
    run = job._run = Run(job.message, job._link or WorkerLink(current_worker()))
    text = "a task with steps cannot acknowledge its own job: use a step with transaction instead"
    ack_refusals[run.lease["leaseId"], run.lease["offset"]] = lambda: run.refuse(text)
    return run


async def _finish(job: CurrentJob, run: Run | None, value: Awaitable[object]) -> object:
    if run:
        run.loop = running_loop()
    try:
        result = await value
    except BaseException as error:
        if run:
            await run.drive_async(run.end(error))
        _raise_misuse(job, error)
        raise
    if run:
        await run.drive_async(run.end(None))
    _raise_misuse(job)
    return result


def _raise_misuse(job: CurrentJob, error: BaseException | None = None) -> None:
    """The function of a task without steps may have caught the error of a call that needs them."""
    if job._misuse and isinstance(error, Exception | None):
        raise job._misuse
