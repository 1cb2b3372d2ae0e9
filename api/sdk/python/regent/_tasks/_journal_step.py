"""Steps: functions whose results are recorded in the journal of a job."""

import asyncio
import contextlib
import contextvars
import functools
import inspect
import json
import logging
import math
import random
import time
import uuid
from annotationlib import Format, get_annotations
from collections.abc import Awaitable, Callable, Iterator
from contextlib import AbstractAsyncContextManager, AbstractContextManager
from datetime import timedelta
from typing import Any, overload

from .._core._annotations import evaluate
from .._core._decoders import MISMATCH, decoder
from .._core._encoding import encode_typed
from .._core._exchange import drive, drive_async, members
from .._core._journal_errors import StepFailed, Suspended
from .._core._numbers import check_numbers
from .._core._outcome import Postpone, TimeLimit, job_limit, passed_limit, step_limit
from .._core._statement import Operation, sqlstate
from .._core._tracebacks import leaves
from .._core._types import DeadLetter, step_attempt
from .._django_support._django import is_lost_connection
from .._operations._journal import check_name
from .._sql import _drivers, _statements, _step_transaction
from .._worker._groups import request_in
from .._worker._lease import error_text
from .._worker._own_ack import ack_refusals
from .._worker._worker import is_aborted, is_interrupted
from ._arrival import check_arrival
from ._emit import StepValues
from ._function import is_callable
from ._journal_run import Entry, Key, Run, Work, current_step, find_run, misuse
from ._journal_wait import Timeout
from ._options import whole

_OUTSIDE = (
    "%s runs outside a job, so it could not be recorded; if a job has started this thread, give the thread a copy of "
    "the job's context with contextvars.copy_context().run"
)
_DECLARE_RESULT = "name its type in the function's return annotation or in result_type, or return plain JSON"
_CONFLICTS, _MAX_REPEATS = ("40001", "40P01"), 20  # a serialization failure and a deadlock

_log = logging.getLogger("regent")

_is_direct = contextvars.ContextVar("regent.direct", default=False)
_has_worker = False


@overload
def step[T](
    name: str,
    function: Callable[[], T],
    *,
    result_type: Any = None,
    retry_limit: int | None = None,
    timeout: Timeout = None,
) -> T: ...
@overload
def step[C, T](
    name: str,
    function: Callable[[C], T],
    *,
    transaction: Callable[[], AbstractContextManager[C]],
    result_type: Any = None,
    retry_limit: int | None = None,
    timeout: Timeout = None,
) -> T: ...
@overload
def step[T](
    name: str,
    function: Callable[[], T],
    *,
    transaction: Callable[[], AbstractContextManager[None]],
    result_type: Any = None,
    retry_limit: int | None = None,
    timeout: Timeout = None,
) -> T: ...
def step(
    name: str,
    function: Callable[..., Any],
    *,
    transaction: Any = None,
    result_type: Any = None,
    retry_limit: int | None = None,
    timeout: Timeout = None,
) -> Any:
    """Call a function and record its result, or return the result that an earlier run of the job has recorded.

    It needs a task with steps=True. The function runs at least once; see step_key. Its error fails the attempt, and
    leaves this call as Suspended. The retry continues with this step. StepFailed is raised when the retries are used
    up, retry_on rejects the error, or it is a DeadLetter.

    Steps can run concurrently. A thread needs a copy of the job's context, as from contextvars.copy_context. In a
    direct call of the task, nothing is recorded, and the first error raises StepFailed.

    Args:
        name: Identifies the step in its job, which can use it only once.
        function: Its result is stored as up to 1 MiB of JSON. Even the first call returns what is decoded from that.
        transaction: Returns a context manager for a new transaction in Regent's database, such as Session.begin,
            pool.connection or Django's transaction.atomic. The result commits with the function's writes, so they take
            effect exactly once. The function receives the manager's value unless that is None, and must not commit.
        result_type: The type as which the result is decoded; by default the function's return annotation.
        retry_limit: Replaces that of the task, and counts only this step's errors. With 0, the first is final.
        timeout: Makes canceled true after this many seconds; astep also cancels its function. If the step then stops
            with an error, that counts as HandlerTimeout. A late result is recorded. The job's timeout does the same.
    """
    if run := find_run():
        run.require_free_loop("await astep")
    with run.call("step", name) if run else outside_job("step", name) as key:
        call = _Step(run, key, function, transaction, result_type, retry_limit, timeout)
        if not run or run.drive(call.must_execute(run)):
            with call.running():
                while not call.has_ended:
                    with call.catching():
                        call.execute()
                    if run:
                        run.drive(call.record(run))
        return run.drive(call.recorded_result(run)) if run else call.result()


@overload
async def astep[T](
    name: str,
    function: Callable[[], Awaitable[T]],
    *,
    result_type: Any = None,
    retry_limit: int | None = None,
    timeout: Timeout = None,
) -> T: ...
@overload
async def astep[T](
    name: str,
    function: Callable[[], T],
    *,
    result_type: Any = None,
    retry_limit: int | None = None,
    timeout: Timeout = None,
) -> T: ...
@overload
async def astep[C, T](
    name: str,
    function: Callable[[C], Awaitable[T]],
    *,
    transaction: Callable[[], AbstractAsyncContextManager[C]],
    result_type: Any = None,
    retry_limit: int | None = None,
    timeout: Timeout = None,
) -> T: ...
@overload
async def astep[T](
    name: str,
    function: Callable[[], Awaitable[T]],
    *,
    transaction: Callable[[], AbstractAsyncContextManager[None]],
    result_type: Any = None,
    retry_limit: int | None = None,
    timeout: Timeout = None,
) -> T: ...
async def astep(
    name: str,
    function: Callable[..., Any],
    *,
    transaction: Any = None,
    result_type: Any = None,
    retry_limit: int | None = None,
    timeout: Timeout = None,
) -> Any:
    """Do the same as step in an async function.

    function is called on the event loop, and its result is awaited if it can be. transaction returns an async context
    manager. Canceling the call fails the attempt, so use timeout instead of asyncio.timeout around it.
    """
    run = find_run()
    async with run.call_async("step", name) if run else outside_job("step", name) as key:
        call = _Step(run, key, function, transaction, result_type, retry_limit, timeout)
        if not run or await run.drive_async(call.must_execute(run)):
            with call.running():
                while not call.has_ended:
                    with call.catching():
                        await call.execute_async()
                    if run:
                        await run.drive_async(call.record(run))
        return await run.drive_async(call.recorded_result(run)) if run else call.result()


def step_key() -> str:
    """Return, inside a step, a UUID that is unique to the job and the step, and the same in every attempt and redrive.

    Pass it to another service as an idempotency key. A redrive with from_step changes it. Outside a job it is random.
    """
    run, step = find_run(), current_step.get(None)
    if run is None:
        _require_direct_call("step_key")
        return str(uuid.uuid4())
    if not step or step[0] is not run:
        run.refuse("step_key works only inside the function of a step")
    return str(uuid.uuid5(run.id, step[1]))


def note_worker() -> None:
    """Record that this process runs jobs with steps. Their threads can outlive the worker."""
    global _has_worker
    _has_worker = True


def call_directly(function: Callable[..., Any], args: tuple[Any, ...], kwargs: dict[str, Any]) -> Any:
    """Call the function of a task with steps without a job."""

    async def finish(coroutine: Awaitable[object]) -> object:
        with _direct_call():
            return await coroutine

    with _direct_call():
        value = function(*args, **kwargs)
    return finish(value) if inspect.iscoroutine(value) else value


@contextlib.contextmanager
def _direct_call() -> Iterator[None]:
    token = _is_direct.set(True)
    try:
        yield
    finally:
        _is_direct.reset(token)


def _require_direct_call(subject: str) -> None:
    """Where jobs with steps run, any other call without a job may come from a thread of one."""
    if (_has_worker or ack_refusals) and not _is_direct.get():
        raise RuntimeError(_OUTSIDE % subject)


def outside_job(kind: str, name: str) -> contextlib.nullcontext[Key]:
    check_name(name)
    _require_direct_call(f"{kind} {name!r}")
    return contextlib.nullcontext(Key(kind, name))


async def _in_time[T](work: Callable[[], Awaitable[T]]) -> T:
    """Interrupt work at the timeout of the current step or its job."""
    limit = min(job_limit.get(), step_limit.get(), key=lambda limit: limit.end)
    if limit.end == math.inf:
        return await work()

    def interrupt() -> None:
        limit.expire()
        limit.tell()
        scope.reschedule(loop.time())

    loop = asyncio.get_running_loop()
    async with asyncio.timeout(None) as scope:
        timer = loop.call_later(limit.left(), interrupt)
        try:
            return await work()
        finally:
            timer.cancel()


class _Step:
    """One call of step or astep. Outside a job it has no run."""

    has_ended = False
    _entry: Entry | None = None  # the one that counts, unless that is the function's result
    _text: str | None = None  # the function's result as JSON
    _value: Any = None  # and decoded from that
    _error: BaseException | None = None  # of the function or its transaction
    _is_taken = False  # the transaction has found the step recorded, or the lease lost
    _is_misused = False
    _executions = 0
    _role: str | None = None  # of the session, once its transaction has begun the record

    def __init__(
        self,
        run: Run | None,
        key: Key,
        function: Callable[..., Any],
        transaction: Any,
        result_type: Any,
        retry_limit: int | None,
        timeout: Timeout,
    ):
        self._run, self._key, self._function, self._transaction = run, key, function, transaction
        self._is_in_database = bool(transaction is not None and run and run.link.is_in_database)
        with self._checking():
            if not is_callable(function):
                raise TypeError(f"function must be a plain or async function, not {type(function).__name__}")
            self._retry_limit = whole("retry_limit", retry_limit, 0, 2**31 - 1)
            self._timeout = _seconds(timeout)
            self._type = _return_type(function) if result_type is None else result_type
            self._decode = decoder(self._type)

    @contextlib.contextmanager
    def _checking(self, part: str = "") -> Iterator[None]:
        try:
            with misuse(self._run, f"{part}{self._key}"):
                yield
        except Exception:
            self._is_misused = True
            raise

    def must_execute(self, run: Run) -> Work[bool]:
        self._entry = yield from run.entry(self._key)
        if self._entry:
            return False
        if run.has_executed and run.link.is_stopping():
            run.stop(Suspended("the worker is stopping"))
        run.has_executed = True
        return True

    @contextlib.contextmanager
    def running(self) -> Iterator[None]:
        """Surround all executions and their record."""
        limit = TimeLimit(str(self._key), self._timeout)
        with step_limit.set(limit), self._run.running() if self._run else contextlib.nullcontext():
            yield

    @contextlib.contextmanager
    def catching(self) -> Iterator[None]:
        """Surround one execution, and keep its error."""
        self._executions, self._began = self._executions + 1, time.monotonic()
        self.has_ended, self._text, self._error, self._role = True, None, None, None
        try:
            yield
        except asyncio.CancelledError:
            raise
        except BaseException as error:
            if self._run and not all(isinstance(each, Exception | Suspended) for each in leaves(error)):
                with contextlib.suppress(Exception, Suspended):  # an exit goes on, and counts even if it is caught
                    self._run.fail_attempt(self._key, error)
            if not isinstance(error, Exception) or (self._is_misused and not self._run):
                raise
            if limit := passed_limit():
                self._error = limit.error()
                self._error.__cause__ = error
            else:
                self._error = error
            if not self._run and isinstance(request := request_in(self._error) or self._error, Postpone):
                raise request from request.__cause__

    def execute(self) -> None:
        with self._inside():
            if self._transaction is None:
                return self._keep(self._call_function())
            with (manager := self._begin(is_async=False)) as entered:
                with self._checking():
                    execute = _drivers.synchronous(handle := _step_transaction.handle_of(manager, entered))
                with self._begun_at_first_use(handle) as is_deferred:
                    if not is_deferred:
                        drive(self._begin_record(handle), execute)
                    with _step_transaction.kept_open(handle, self._refuse_own_commit):
                        self._keep(self._call_function(entered))
                drive(self._finish_record(handle), execute)

    async def execute_async(self) -> None:
        with self._inside():
            if self._transaction is not None:
                return await _in_time(self._transact_async)
            async with self._values():  # the function has taken effect, so no timeout may interrupt their storing
                value = await _in_time(lambda: _awaited(self._function()))
            return self._keep(value)

    async def _transact_async(self) -> None:
        async with (manager := self._begin(is_async=True)) as entered:
            with self._checking():
                execute = _drivers.asynchronous(handle := _step_transaction.handle_of(manager, entered))
            with self._begun_at_first_use(handle) as is_deferred:
                if not is_deferred:
                    await drive_async(self._begin_record(handle), execute)
                with _step_transaction.kept_open(handle, self._refuse_own_commit):
                    self._keep(await self._await_function(entered))
            await drive_async(self._finish_record(handle), execute)

    def _call_function(self, entered: object = None) -> object:
        with self._values():
            return self._function() if entered is None else self._function(entered)

    async def _await_function(self, entered: object) -> object:
        async with self._values():
            return await _awaited(self._function() if entered is None else self._function(entered))

    def _values(self) -> StepValues | contextlib.nullcontext[None]:
        return StepValues(self._run, self._key.name) if self._run else contextlib.nullcontext()

    @contextlib.contextmanager
    def _inside(self) -> Iterator[None]:
        run, limit = self._run, self._retry_limit
        attempt = (run.message.info, run.errors_of(self._key) >= limit) if run and limit is not None else None
        with current_step.set((run, self._key.name)), step_attempt.set(attempt):
            yield
        if self._text is None:
            raise RuntimeError(f"the transaction of step {self._key.name!r} has suppressed an error")

    def _begin(self, is_async: bool) -> Any:
        with self._checking():
            _step_transaction.require_outermost(self._transaction)
        manager = self._transaction()
        with self._checking():
            _step_transaction.check_manager(manager, is_async)
        return manager

    def _refuse_own_commit(self) -> None:
        with self._checking():  # a retry would repeat the writes that have been committed
            raise ValueError("its function must not commit or roll back the transaction")

    def _keep(self, value: object) -> None:
        if self._run:
            self._run.check_step(self._key.name)
        with self._checking("the result of "):
            if inspect.iscoroutine(value):
                value.close()
                raise TypeError("it is a coroutine: for an async function, use await astep")
            text = encode_typed(value).decode()
            self._value = self._decode(json.loads(text))
            check_arrival(value, self._value, self._type, "result", _DECLARE_RESULT)
        self._text = text

    def _begun_at_first_use(self, handle: object) -> AbstractContextManager[bool]:
        def begin(connection: object) -> None:
            drive(self._begin_record(connection), _drivers.synchronous(connection))

        return _step_transaction.at_first_use(handle, begin) if self._is_in_database else contextlib.nullcontext(False)

    def _begin_record(self, handle: object) -> Operation[None]:
        """The record precedes the function's statements, so that it shows a commit by the function."""
        if not (self._run and self._is_in_database):
            yield from _step_transaction.begin(handle)
            return
        with self._recording(self._run):
            self._role = yield from _statements.begin_step(self._run.lease, self._key.name)

    def _finish_record(self, handle: object) -> Operation[None]:
        if not ((run := self._run) and self._is_in_database):
            return
        if self._role is None:  # the function has not made a statement in Regent's database
            yield from self._begin_record(handle)
        name, position = self._key.name, run.position(self._key)
        with self._recording(run):
            if (yield from _statements.finish_step(run.lease, name, self._text, position, self._role or "")):
                run.note_cancellation()

    @contextlib.contextmanager
    def _recording(self, run: Run) -> Iterator[None]:
        try:
            with self._checking():  # the drivers refuse a connection that is not in a transaction
                yield
        except Exception as error:
            self._text = None  # in case the context manager suppresses the error
            self._is_taken = (code := sqlstate(error)) == "QN409"
            if code in ("QN400", "QN413"):
                run.refuse(f"{self._key}: {_statements.message_of(error)}")
            if code == "55P03":  # another run is in the step
                run.stop(error)
            raise

    def record(self, run: Run) -> Work[None]:
        """Follow an execution. Unless the step has ended with an entry or its transaction is repeated, stop the run."""
        error = self._error
        if error is not None:
            run.check_step(self._key.name)
        elif (
            self._is_in_database and run.message.attempt == 1 and _step_transaction.is_sure_to_commit(self._transaction)
        ):
            return
        if not self._is_in_database:
            yield from self._post(run, value=json.loads(self._text or "")) if error is None else self._fail(run, error)
        elif (error is None or self._text or self._is_taken) and (yield from self._look_up(run)):
            if error is not None and not self._is_taken:  # from an on_commit callback, or the commit's reply was lost
                _log.error("regent: %s has committed, but an error has followed", self._key, exc_info=error)
        elif error is None:
            remedy = "transaction must begin a new transaction and commit it, as Session.begin does"
            run.refuse(f"{self._key} has not been committed: {remedy}")
        elif self._is_taken:
            run.stop(error)
        elif sqlstate(error) in _CONFLICTS and self._executions <= _MAX_REPEATS and not is_interrupted():
            yield random.uniform(0, min(0.005 * 2**self._executions, 0.2))
            self.has_ended = False
        else:
            yield from self._fail(run, error)

    def _fail(self, run: Run, raised: BaseException) -> Work[None]:
        """Let the server decide whether an error is final, unless it says nothing about the step."""
        error = request_in(raised) or raised
        # Other steps may still run, and the function may catch a final error.
        yield from run.link.set_holds(run.message, raised)
        if isinstance(error, Postpone) or is_lost_connection(error) or is_aborted():
            run.fail_attempt(self._key, error)
        may_retry = not isinstance(error, DeadLetter) and run.retries.accepts(error)
        if run.link.loop and (not may_retry or run.message.last_attempt or self._retry_limit is not None):
            yield run.retries.wait_for_stop(error, run.message.attempt, time.monotonic() - self._began) or 0.0
        if run.link.is_stopping():
            if isinstance(error, DeadLetter):  # it would end the job without StepFailed
                run.stop(Suspended("the worker is stopping"))
            run.fail_attempt(self._key, error)
        error_type = type(run.retries.deciding(raised)).__name__
        details = members(errorType=error_type, mayRetry=may_retry, retryLimit=self._retry_limit)
        response = yield from self._post(run, error=error_text(raised) or error_type, **details)
        if response.get("retry"):
            run.fail_attempt(self._key, error, response)
        if response.get("failure"):
            _log.warning("regent: %s has failed for good (task=%r)", self._key, run.message.queue, exc_info=error)

    def _post(self, run: Run, **outcome: object) -> Work[Any]:
        response = yield from run.post("record", name=self._key.name, call=run.position(self._key), **outcome)
        self._entry = response.get("earlier") or response.get("failure")
        if not response.get("retry"):
            _reset_attempts(run, response)
        return response

    def _look_up(self, run: Run) -> Work[bool]:
        """Ask the server whether the step has committed. If so, that also resets the attempts."""
        response = yield from run.post("open", step=self._key.name)
        if response["entries"]:
            self._entry = response["entries"][0]
            _reset_attempts(run, response)
        return bool(response["entries"])

    def recorded_result(self, run: Run) -> Work[Any]:
        if (entry := self._entry) is None:
            return self._value
        if entry["state"] == "failed":
            if self._executions:
                run.check_overrun()  # the function has no time left to undo its work
            failure = _failure(self._key.name, entry.get("error", ""), entry.get("errorType", ""))
            raise run.failure(self._key, failure, self._error)
        try:
            return self._decode(entry.get("value"))
        except MISMATCH as error:
            text = f"the recorded result of {self._key}: {error}"
            yield from run.leave_to_newer_worker(DeadLetter(text))
            run.refuse(text)

    def result(self) -> Any:
        """Return the result outside a job."""
        if (error := self._error) is None:
            return self._value
        raise _failure(self._key.name, error_text(error), type(leaves(error)[0]).__name__) from error


def _failure(name: str, error: str, error_type: str) -> StepFailed:
    return StepFailed(f"step {name!r} has failed: {error}", name, error, error_type)


def _seconds(timeout: Timeout) -> float:
    seconds = timeout.total_seconds() if isinstance(timeout, timedelta) else timeout
    if isinstance(seconds, bool):
        raise TypeError(f"timeout must be a number, not {seconds}")
    check_numbers(timeout=seconds, unlimited=True)
    if seconds is not None and seconds <= 0:
        raise ValueError(f"timeout must be more than 0, not {seconds}")
    return math.inf if seconds is None else float(seconds)


def _reset_attempts(run: Run, response: Entry) -> None:
    run.message.attempt, run.message.info.last_attempt = 1, bool(response.get("lastAttempt"))


async def _awaited(value: object) -> object:
    return await value if inspect.isawaitable(value) else value


def _return_type(function: Any) -> Any:
    target = function.func if isinstance(function, functools.partial) else function
    try:
        annotation = get_annotations(target, format=Format.FORWARDREF).get("return", Any)
        return annotation if annotation is Any else evaluate(target, annotation)
    except (NameError, AttributeError, SyntaxError) as error:
        raise TypeError(f"the return annotation cannot be evaluated ({error}): pass result_type") from error
