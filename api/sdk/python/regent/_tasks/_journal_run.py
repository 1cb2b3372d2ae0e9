"""One call of the function of a task with steps, which is called a run.

A run can be stopped: by a wait, by a step's error, by a cancellation, by its worker, by misuse or by an error of the
journal. From then on no step starts, every call raises the reason, and the run ends with it, whatever the function
does.

The job's timeout belongs to the steps that are running when it passes, and each records how it ends. The run is then
suspended, so that the next one goes on or undoes its work. Only without such a step does the timeout fail the attempt.
"""

import asyncio
import collections
import contextlib
import contextvars
import inspect
import threading
import time
import uuid
from collections.abc import AsyncIterator, Awaitable, Callable, Iterable, Iterator
from concurrent.futures import Future
from typing import Any, NamedTuple, NoReturn

from .._core._event_loops import running_loop
from .._core._exchange import Exchange, Request, single
from .._core._http import is_proxy_refusal
from .._core._journal_errors import RecordedFailure, Suspended
from .._core._outcome import NO_LIMIT, JobCanceled, Postpone, job_limit
from .._core._tracebacks import leaves
from .._core._types import DeadLetter, LeaseLost, Message, RegentError
from .._operations._journal import check_name
from .._operations._output import leased_members
from .._worker._call import current_cancellation
from .._worker._current_job import CurrentJob, current_job, running_job
from .._worker._groups import raise_request_in, request_in
from .._worker._own_ack import ack_refusals
from .._worker._task_failure import Refused
from .._worker._task_retries import Retries
from .._worker._worker import current_worker, is_aborted, job_canceled, raise_if_interrupted
from ._journal_link import Link, WorkerLink, is_undecryptable, new_future
from ._journal_link import Work as Work

Entry = dict[str, Any]

_WAITS = ("sleep", "signal_wait", "child_wait", "patch", "mailbox_wait", "mailbox_close")
_REPEATABLE = ("signal_wait", "child_wait", "mailbox_wait")
_SUBJECTS = {
    "signal_wait": "the wait for signal",
    "child_wait": "the wait for the children of",
    "mailbox_wait": "receive",
}
_SEQUENTIAL = "a wait must be alone: finish one before the other begins, as in await astep(...); await asleep(...)"
_TIMED_OUT = "the job has timed out during a step, and goes on in a new run"
_UNDECRYPTABLE_DELAY = 10


class Key(NamedTuple):
    kind: str
    name: str
    number: int = 0

    def __str__(self) -> str:
        return f"{_SUBJECTS.get(self.kind, self.kind)} {self.name!r}"


current_step: contextvars.ContextVar[tuple[Run | None, str]] = contextvars.ContextVar("regent.step")
"""The run and the name of the step whose function is running."""


_current_spawns = contextvars.ContextVar[tuple[Future[None], ...]]("regent.spawns", default=())
"""The calls of the spawns whose items are being read."""


class Run:
    """Its methods can be called from several threads and event loops at once."""

    id: uuid.UUID
    """That of the journal, once it is open."""

    def __init__(self, message: Message, link: Link, retries: Retries, has_mailbox: bool):
        self.message, self.link, self.retries, self.lease = message, link, retries, leased_members(message.info)
        self.task: asyncio.Task[Any] | None = None  # that of an async function
        self.has_executed = self._is_canceled = False
        self.has_overrun = False  # a step has ended after the job's timeout
        self.patches: dict[str, bool] = {}  # the answers that the function has received
        self.emitted: list[str] = []  # the steps that have values from an earlier run, once the journal is open
        self.has_mailbox, self.has_closed_mailbox = has_mailbox, False
        self._limit, self._cancellation = job_limit.get(), current_cancellation.get(None)
        self.verdict: BaseException | None = None  # what a stopped run has ended with, until the worker takes it
        self._lock = threading.Lock()
        self._entries: dict[Key, Entry] | None = None
        self._errors: dict[Key, int] = {}  # of the steps that will run again
        self._positions: dict[Key, int] = {}  # of the entries, in the order of the function's calls
        self._unplaced = collections.deque[Key]()  # the calls that the counter has not passed yet
        self._counter = 0
        self._running: set[Future[None]] = set()  # the steps whose functions have begun, until they are recorded
        self._refusal: Refused | None = None
        self._turn = Future[None]()  # ends with the latest work of in_turn
        self._turn.set_result(None)
        self._uses = collections.Counter[tuple[str, str]]()
        self._calls: dict[Future[None], tuple[Key, str]] = {}  # those in progress, with their roles
        self._unanswered: set[Key] = set()  # the waits whose results the function has not received
        self._reason: BaseException | None = None  # why it has been stopped
        self._resume_at = 0.0  # after a suspension, as time.monotonic counts
        self._step_error: tuple[BaseException, Entry | None] | None = None  # the first that is not final
        self._given_up: Key | None = None  # a step or spawn whose task was canceled
        self._failures: dict[BaseException, tuple[Key, BaseException | None]] = {}  # recorded ones, with their causes
        self._latest_failures: list[Key] = []  # those since the last step, spawn or use of the mailbox began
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

    def fail_attempt(self, key: Key, error: BaseException, retry: Entry | None = None) -> NoReturn:
        """Stop for a step's error that is not final. retry is the server's response, if it has counted the error."""
        with self._lock:
            self._step_error = self._step_error or (error, retry)
        self.stop(Suspended(f"{key} has ended this attempt"))

    def failure(self, key: Key, error: Exception, cause: BaseException | None = None) -> Exception:
        """Note the error of a recorded entry. Only the job's stack trace shows cause, because a replay has none."""
        self._failures[error] = key, cause
        self._latest_failures.append(key)
        return error

    def refuse(self, text: str) -> NoReturn:
        self.stop(DeadLetter(text))

    def check(self) -> None:
        """Raise an error if no further work may start."""
        if self._reason:
            raise self._reason
        if self._has_ended:
            raise RuntimeError("the function of the job has already ended")
        try:
            if self._is_canceled or job_canceled():
                raise JobCanceled("the job was canceled")
            self.check_overrun()
            raise_if_interrupted()
        except Exception as error:
            self.stop(error)

    def check_overrun(self) -> None:
        """Suspend the run if the job's timeout has passed during a step."""
        if self._limit.has_passed() and (self._running or self.has_overrun):
            self.stop(Suspended(_TIMED_OUT))

    def note_cancellation(self) -> None:
        """Follow a response that says that the job is canceled. That interrupts nothing."""
        self._is_canceled = True
        self.link.note_cancellation(self.message)
        if self._cancellation:
            self._cancellation.found = True

    @contextlib.contextmanager
    def running(self) -> Iterator[None]:
        """Surround a step from the call of its function until it is recorded."""
        self._running.add(ended := new_future())
        try:
            yield
        except BaseException as error:
            self.has_overrun |= self._limit.has_passed() and not isinstance(error, asyncio.CancelledError)
            raise
        else:
            self.has_overrun |= self._limit.has_passed()
        finally:
            self._running.remove(ended)
            ended.set_result(None)

    def running_step(self) -> Future[None] | None:
        """Return a future that ends with one of the running steps, if there is any."""
        return next(iter(self._running.copy()), None)

    def leave_to_newer_worker(self, error: Exception) -> Work[None]:
        """Suspend a run that cannot decode a value of its journal, unless the time of rollout is over."""
        if (asked := self.link.refuse(self.message, error)) and (delay_ms := (yield asked)):
            self._refusal = Refused(delay_ms / 1000, str(error))
            self.stop(Suspended(str(error)))

    def check_step(self, name: str) -> None:
        """Follow the function of a step. It counts unless the run was stopped inside it, even if it has caught that."""
        if self._reason and name in self._stopped_steps:
            raise self._reason

    def require_free_loop(self, instead: str) -> None:
        """Precede a call that blocks."""
        if (loop := running_loop()) and loop in (self.task and self.task.get_loop(), self.link.loop):
            self.refuse(f"this call would block the event loop: in an async function, use {instead}")

    @contextlib.contextmanager
    def call(self, kind: str, name: str) -> Iterator[Key]:
        """Surround a step, wait or spawn."""
        if (step := current_step.get(None)) and step[0] is self:
            self.refuse(f"step {step[1]!r} cannot contain another step, a wait or a spawn")
        self.check()
        with misuse(self, _SUBJECTS.get(kind, kind)):
            check_name(name)
        ended, spawns = new_future(), _current_spawns.get()
        role = "spawn" if kind == "step" and spawns else kind  # a generator's steps are part of its spawn
        with self._lock:
            key = Key(kind, name, self._uses[kind, name])
            if kind != "patch":  # all calls for a patch share one entry, which takes no place of its own
                self._uses[kind, name] += 1
                self._unplaced.append(key)
            others = [other for each, other in self._calls.items() if each not in spawns]
            self._calls[ended] = key, role
            if kind in _WAITS:
                self._unanswered.add(key)
            if kind not in _WAITS or kind.startswith("mailbox_"):  # what it does or takes may depend on those failures
                self._latest_failures.clear()
        token = _current_spawns.set((*spawns, ended) if kind == "spawn" else spawns)
        try:
            if key.number and kind not in _REPEATABLE:
                self.refuse(f"the name {name!r} is used for more than one {kind}; in a loop, add a number to it")
            for other, other_role in others:
                if not ({role, other_role} <= {"step", "spawn"} or {role, other_role} <= {"child_wait", "spawn"}):
                    self.refuse(f"{key} cannot begin while {other} is in progress, because {_SEQUENTIAL}")
            yield key
        finally:
            _current_spawns.reset(token)
            with self._lock:
                del self._calls[ended]
                self._unanswered.discard(key)
            ended.set_result(None)

    @contextlib.asynccontextmanager
    async def call_async(self, kind: str, name: str) -> AsyncIterator[Key]:
        key = None
        try:
            with self.call(kind, name) as key:
                await asyncio.sleep(0)  # the calls of one gather overlap even if they are recorded
                self.check()
                yield key
        except asyncio.CancelledError:
            if key and kind in _WAITS:
                self._unanswered.add(key)
            elif key and not self._reason:  # it may have taken effect, so the function must not take another path
                self._given_up = key
                with contextlib.suppress(Exception, Suspended):
                    self.stop(Suspended(f"{key} was canceled"))
            raise
        except (Suspended, RecordedFailure, JobCanceled) as error:
            if (step := current_step.get(None)) and step[0] is self:
                raise  # it would wait for the step that contains it
            is_apart = self.task not in (None, asyncio.current_task())
            if key and kind in _WAITS and isinstance(error, Suspended) and is_apart:
                self._unanswered.add(key)  # as with asyncio.wait, the function may never see the suspension
            # A TaskGroup would cancel the other calls, and after gather the function would continue beside them.
            await self.drive_async(self.finish_calls(("step",) if _current_spawns.get() else None))
            if error in self._failures:  # the function receives it only now
                self._latest_failures.append(self._failures[error][0])
            raise

    def drive[T](self, work: Work[T]) -> T:
        return self.link.drive(work)

    async def drive_async[T](self, work: Work[T]) -> T:
        return await self.link.drive_async(work)

    def entry(self, key: Key) -> Work[Entry | None]:
        """Return the entry of a call if it had ended before this run. Of concurrent calls, one opens the journal."""
        if self._entries is None:
            yield from self.in_turn(self._open())
            self.check()
        return (self._entries or {}).pop(key, None)

    def _open(self) -> Work[None]:
        if self._entries is None:
            journal = yield from self.post("open")
            self.id = uuid.UUID(journal["journalId"])
            if delay_ms := journal.get("postponeMs"):
                self.stop(Suspended("the job waits for the children that a rewind has forgotten"), delay_ms / 1000)
            ended, retrying = (_by_key(journal.get(name) or ()) for name in ("entries", "retrying"))
            self._errors = {key: entry.get("errors", 0) for key, entry in retrying.items()}
            self._positions = {key: entry.get("call", 0) for key, entry in (ended | retrying).items()}
            self.emitted, self._entries = journal.get("emitted") or [], ended

    def errors_of(self, key: Key) -> int:
        """Return how often a step has failed in earlier runs. The journal must be open."""
        return self._errors.get(key, 0)

    def position(self, key: Key) -> int:
        """Return the place of a call in the order of the entries. The journal must be open.

        A new call follows all that this run has made before it, whichever of them ends first. For a patch, it is
        the place that the next call would get.
        """
        with self._lock:
            while self._unplaced:
                position = self._positions.setdefault(self._unplaced.popleft(), self._counter + 1)
                self._counter = max(self._counter, position)
            return self._counter + 1 if key.kind == "patch" else self._positions[key]

    def in_turn[T](self, work: Work[T]) -> Work[T]:
        """Do work after that which other calls have passed here before, unless the run is stopped by then."""
        with self._lock:
            earlier, self._turn = self._turn, (turn := new_future())
        try:
            if not earlier.done():
                yield earlier
                self.check()
            return (yield from work)
        finally:
            earlier.add_done_callback(lambda _: turn.set_result(None))

    def finish_spawns(self) -> Work[None]:
        """Precede a wait for children. In a generator it does nothing, because two could wait for each other."""
        yield from self.finish_calls(() if _current_spawns.get() else ("spawn",))
        self.check()

    def finish_calls(self, kinds: tuple[str, ...] | None = None) -> Work[None]:
        while True:
            with self._lock:
                calls = [ended for ended, (key, _) in self._calls.items() if kinds is None or key.kind in kinds]
            if not calls:
                return
            for ended in calls:
                if not ended.done():  # a needless pause would let the function continue before this call does
                    yield ended

    def post(self, action: str, **members: object) -> Work[Any]:
        return self.ask(single(Request(f"/api/v1/journal/{action}", self.lease | members)))

    def ask(self, requests: Exchange[Any]) -> Work[Any]:
        """Return the last response. An error stops the run."""
        try:
            response = yield from requests
        except Exception as error:
            self.stop(_as_reason(error))
        if response and response.get("canceled"):
            self.note_cancellation()
        return response

    def end(self, error: BaseException | None) -> Work[None]:
        """Follow the function. Raise an error if the job must not end as the function has."""
        self._has_ended, errors = True, leaves(error)
        try:
            if not all(isinstance(each, Exception | Suspended) or self._is_overrun(each) for each in errors):
                return  # a cancellation or an exit must not wait
            if error is None and not self._step_error and (key := min(self._unanswered.copy(), default=None)):
                with contextlib.suppress(Exception):
                    self.refuse(f"the function has returned without the result of {key}: await it before returning")
            try:
                yield from self.finish_calls()
            except asyncio.CancelledError as interruption:
                if not self._is_overrun(interruption):
                    raise
            if self.has_overrun and (errors or self._reason or self._limit.was_told):
                job_limit.set(NO_LIMIT)  # the steps have recorded the timeout
                self._reason = self._reason or Suspended(_TIMED_OUT)
            if error is None and not self._reason and self.has_mailbox and not self.has_closed_mailbox:
                with contextlib.suppress(Exception):  # it has stopped the run
                    yield from self._end_mailbox()
            self.verdict = self._ending(any(isinstance(each, Exception) for each in errors))
            if self.verdict is not None:
                raise self.verdict
            if error is not None:
                yield from self._mark_failures(error)
        finally:
            del ack_refusals[self.lease["leaseId"], self.lease["offset"]]
            self._reason = self._step_error = self._refusal = None  # their tracebacks refer to this run
            self._failures, self.task = {}, None

    def _end_mailbox(self) -> Work[None]:
        """Close the mailbox of a function that has returned without doing so. Unread values stop the run."""
        if unread := (yield from self.post("end-mailbox"))["unread"]:
            text = f"the function has returned with unread values in its mailbox ({unread})"
            self.refuse(f"{text}: call close_mailbox before returning, and handle the values that it returns")

    def _is_overrun(self, error: BaseException) -> bool:
        """Report whether an error is the interruption that follows the steps which have had the job's timeout."""
        return isinstance(error, asyncio.CancelledError) and self.has_overrun and not is_aborted()

    def _ending(self, has_own_error: bool) -> BaseException | None:
        """Return the error with which a stopped run ends."""
        if not isinstance(self._reason, Suspended):
            return self._reason
        self._reason.__traceback__ = None  # in a cycle, it would keep the function's variables
        if self._step_error:
            error, self.message._step_retry = self._step_error
            return error
        if self._given_up and not self.has_overrun:
            text = f"{self._given_up} was canceled by the job's function; give the step a timeout instead"
            return None if has_own_error else RuntimeError(text)
        return self._refusal or Postpone(max(self._resume_at - time.monotonic(), 0), str(self._reason))

    def _mark_failures(self, error: BaseException) -> Work[None]:
        """Tell the journal what a redrive must forget, if the function's error makes the job a dead letter."""
        errors = leaves(error)
        for failure in (each for each in self._failures if any(each is leaf for leaf in errors)):
            key, cause = self._failures[failure]
            if cause:
                failure.__cause__ = cause
            if key not in self._latest_failures:
                remedy = "later steps have run, so a redrive needs from_step"
                failure.args = (f"{failure.args[0]} ({remedy})", *failure.args[1:])
        error = request_in(error) or error
        if not isinstance(error, Postpone) and self.retries.verdict(error, self.message) != "retry":
            keys = dict.fromkeys(self._latest_failures)
            for key in [key for key in keys if key.kind == "step"] + [key for key in keys if key.kind != "step"][-1:]:
                yield from self.post("reopen", **key._asdict())


def _by_key(entries: Iterable[Entry]) -> dict[Key, Entry]:
    return {Key(entry["kind"], entry["name"], entry["number"]): entry for entry in entries}


def _as_reason(error: Exception) -> Exception:
    if is_undecryptable(error):
        return Postpone(_UNDECRYPTABLE_DELAY, str(error))
    if not isinstance(error, RegentError) or error.status not in (400, 409, 413) or is_proxy_refusal(error):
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


def call_function(
    retries: Retries | None, function: Callable[..., object], *args: object, has_mailbox: bool = False
) -> Any:
    """Call the function of the current job, and return its result or an awaitable for that.

    retries are those of its task if that has steps.
    """
    job, error = current_job(), None
    run = _begin(job, retries, has_mailbox) if retries else None
    try:
        value = function(*args)
        if value is not None and inspect.isawaitable(value):
            return _finish(job, run, value)
    except BaseException as raised:
        error = raised  # inside this block, it would replace the context of a step's error
    try:
        if run:
            run.drive(run.end(error))
        _raise_error(job, error)
        return value
    finally:
        del error  # its traceback refers to this frame


def _begin(job: CurrentJob, retries: Retries, has_mailbox: bool) -> Run:
    run = job._run = Run(job.message, job._link or WorkerLink(current_worker()), retries, has_mailbox)
    text = "a task with steps cannot acknowledge its own job: use a step with transaction instead"
    ack_refusals[run.lease["leaseId"], run.lease["offset"]] = lambda: run.refuse(text)
    return run


async def _finish(job: CurrentJob, run: Run | None, value: Awaitable[object]) -> object:
    error = None
    if run:
        run.task = asyncio.current_task()
    try:
        result = await value
        if run:
            await asyncio.sleep(0)  # a wait for which the function has only created a task must begin, to be refused
    except BaseException as raised:
        error = raised
    try:
        if run:
            await run.drive_async(run.end(error))
        _raise_error(job, error)
        return result
    finally:
        del error


def _raise_error(job: CurrentJob, error: BaseException | None) -> None:
    """The function of a task without steps may have caught the error of a call that needs them."""
    try:
        if job._misuse and isinstance(error, Exception | None):
            raise job._misuse
        if error is not None:
            raise_request_in(error)
            raise error
    finally:
        del error
