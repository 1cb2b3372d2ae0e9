"""Steps: functions whose results are recorded in the journal of a job."""

import asyncio
import contextlib
import functools
import inspect
import json
import logging
import uuid
from collections.abc import Awaitable, Callable, Iterator
from contextlib import AbstractAsyncContextManager, AbstractContextManager
from typing import Any, TypeVar, overload

from .._core._decoders import decoder
from .._core._encoding import encode_typed
from .._core._journal_errors import StepFailed, Suspended
from .._core._statement import Operation, sqlstate
from .._core._steps import drive, drive_async
from .._operations._journal import check_name
from .._sql import _drivers, _statements, _step_transaction
from .._worker._own_ack import ack_refusals
from ._arrival import check_arrival
from ._function import evaluate, is_callable
from ._journal_run import Entry, Key, Run, Work, current_step, find_run, misuse

C = TypeVar("C")
T = TypeVar("T")

_OUTSIDE = (
    "regent: %s, because it runs outside a job; if a job has started this thread, give the thread a copy of the job's "
    "context with contextvars.copy_context().run"
)

_log = logging.getLogger("regent")


@overload
def step(name: str, function: Callable[[], T], *, result_type: Any = None) -> T: ...
@overload
def step(
    name: str,
    function: Callable[[C], T],
    *,
    transaction: Callable[[], AbstractContextManager[C]],
    result_type: Any = None,
) -> T: ...
@overload
def step(
    name: str,
    function: Callable[[], T],
    *,
    transaction: Callable[[], AbstractContextManager[None]],
    result_type: Any = None,
) -> T: ...
def step(name: str, function: Callable[..., Any], *, transaction: Any = None, result_type: Any = None) -> Any:
    """Call a function and record its result, or return the result that an earlier run of the job has recorded.

    It needs a task with steps=True. The function runs at least once; see step_key. Its error is raised as it is, and a
    retry calls it again. Once the job has gone on to a wait, later runs raise StepFailed instead.

    Steps can run concurrently. A thread needs a copy of the job's context, as from contextvars.copy_context. Outside a
    job, the function is called and nothing is recorded.

    Args:
        name: Identifies the step in its job, which can use it only once.
        function: Its result is stored as up to 1 MiB of JSON. Even the first call returns what is decoded from that.
        transaction: Returns a context manager for a new transaction in Regent's database, such as Session.begin,
            pool.connection or Django's transaction.atomic. The result commits with the function's writes, so they take
            effect exactly once. The function receives the manager's value unless that is None, and must not commit.
        result_type: The type as which the result is decoded; by default the function's return annotation.
    """
    if run := find_run():
        run.require_free_loop("await astep")
    with run.call("step", name) if run else _outside_job(name) as key:
        call = _Step(run, key, function, transaction, result_type)
        if not run or run.drive(call.must_execute(run)):
            try:
                call.execute()
            except BaseException as error:
                if run is None or not run.drive(call.recover(run, error)):
                    raise
            if run:
                run.drive(call.record(run))
                run.note_success()
        return call.result()


@overload
async def astep(name: str, function: Callable[[], Awaitable[T]], *, result_type: Any = None) -> T: ...
@overload
async def astep(name: str, function: Callable[[], T], *, result_type: Any = None) -> T: ...
@overload
async def astep(
    name: str,
    function: Callable[[C], Awaitable[T]],
    *,
    transaction: Callable[[], AbstractAsyncContextManager[C]],
    result_type: Any = None,
) -> T: ...
@overload
async def astep(
    name: str,
    function: Callable[[], Awaitable[T]],
    *,
    transaction: Callable[[], AbstractAsyncContextManager[None]],
    result_type: Any = None,
) -> T: ...
async def astep(name: str, function: Callable[..., Any], *, transaction: Any = None, result_type: Any = None) -> Any:
    """Do the same as step in an async function.

    function is called on the event loop, and its result is awaited if it can be. transaction returns an async context
    manager.
    """
    run = find_run()
    async with run.call_async("step", name) if run else _outside_job(name) as key:
        call = _Step(run, key, function, transaction, result_type)
        # A wait of the same gather must begin first, or it would make an immediate failure final. A recorded step does
        # not yield, or that wait could suspend the run before the replay has reached the next new step.
        if run and not run.has_entry(key):
            await asyncio.sleep(0)
        if not run or await run.drive_async(call.must_execute(run)):
            try:
                await call.execute_async()
            except BaseException as error:
                if run is None or not await run.drive_async(call.recover(run, error)):
                    raise
            if run:
                await run.drive_async(call.record(run))
                run.note_success()
        return call.result()


def step_key() -> str:
    """Return, inside a step, a UUID that is unique to the job and the step, and the same in every attempt and redrive.

    Pass it to another service as an idempotency key. Outside a job it is random.
    """
    run, step = find_run(), current_step.get(None)
    if run is None:
        if not step:
            _report_lost_context("the result of step_key is random")
        return str(uuid.uuid4())
    if not step or step[0] is not run:
        run.refuse("step_key works only inside the function of a step")
    return str(uuid.uuid5(run.id, step[1]))


def _outside_job(name: str) -> contextlib.nullcontext[Key]:
    check_name(name)
    _report_lost_context(f"step {name!r} is not recorded")
    return contextlib.nullcontext(Key("step", name))


def _report_lost_context(effect: str) -> None:
    """The call cannot be refused, because the thread may be that of a web request, which belongs to no job."""
    if ack_refusals:  # this process is running a job with steps
        _log.error(_OUTSIDE, effect, stack_info=True)


class _Step:
    """One call of step or astep. Outside a job it has no run."""

    _entry: Entry | None = None  # the one that counts, unless that is the function's result
    _text: str | None = None  # the function's result as JSON
    _value: Any = None  # and decoded from that

    def __init__(self, run: Run | None, key: Key, function: Callable[..., Any], transaction: Any, result_type: Any):
        self._run, self._key, self._function, self._transaction = run, key, function, transaction
        with self._checking():
            if not is_callable(function):
                raise TypeError(f"function must be a plain or async function, not {type(function).__name__}")
            self._type = _return_type(function) if result_type is None else result_type
            self._decode = decoder(self._type)

    def _checking(self, part: str = "") -> AbstractContextManager[None]:
        return misuse(self._run, f"{part}step {self._key.name!r}")

    def must_execute(self, run: Run) -> Work[bool]:
        self._entry = yield from run.entry(self._key)
        if self._entry:
            return False
        if run.has_executed and not run.has_failed and run.link.is_stopping():
            run.stop(Suspended("the worker is stopping"))
        run.has_executed = True
        return True

    def execute(self) -> None:
        with self._inside():
            if self._transaction is None:
                return self._keep(self._function())
            with (manager := self._begin(is_async=False)) as entered:
                with self._checking():
                    execute = _drivers.synchronous(handle := _step_transaction.handle_of(manager, entered))
                drive(_step_transaction.begin(handle), execute)
                with _step_transaction.kept_open(handle, self._refuse_own_commit):
                    self._keep(self._function() if entered is None else self._function(entered))
                drive(self._record_in_transaction(), execute)

    async def execute_async(self) -> None:
        with self._inside():
            if self._transaction is None:
                return self._keep(await _awaited(self._function()))
            async with (manager := self._begin(is_async=True)) as entered:
                with self._checking():
                    execute = _drivers.asynchronous(handle := _step_transaction.handle_of(manager, entered))
                await drive_async(_step_transaction.begin(handle), execute)
                with _step_transaction.kept_open(handle, self._refuse_own_commit):
                    self._keep(await _awaited(self._function() if entered is None else self._function(entered)))
                await drive_async(self._record_in_transaction(), execute)

    @contextlib.contextmanager
    def _inside(self) -> Iterator[None]:
        token = current_step.set((self._run, self._key.name))
        try:
            yield
        finally:
            current_step.reset(token)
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
            check_arrival(value, self._value, self._type, "result")
        self._text = text

    def _record_in_transaction(self) -> Operation[None]:
        if (run := self._run) is None or not run.link.is_in_database:
            return
        try:
            with self._checking():  # the drivers refuse a connection that is not in a transaction
                run.is_canceled |= yield from _statements.record_result(run.lease, self._key.name, self._text)
        except Exception as error:
            if sqlstate(error) in ("QN400", "QN413"):
                run.refuse(f"step {self._key.name!r}: {_statements.message_of(error)}")
            self._text = None  # in case the context manager suppresses the error
            raise

    def recover(self, run: Run, error: BaseException) -> Work[bool]:
        """Report whether the step has an entry after all: another run was first, or only a commit's reply was lost."""
        if isinstance(error, Exception):
            run.check_step(self._key.name)
            if self._transaction is not None and (yield from self._look_up(run)):
                return True
        run.failures[self._key.name], run.has_failed = error, True
        return False

    def record(self, run: Run) -> Work[None]:
        if self._entry:
            return
        if self._transaction is None or not run.link.is_in_database:
            response = yield from run.post("record", name=self._key.name, value=json.loads(self._text or ""))
            self._entry = response.get("earlier")
        elif not _step_transaction.is_known_to_commit(self._transaction) and not (yield from self._look_up(run)):
            remedy = "transaction must begin a new transaction and commit it, as Session.begin does"
            run.refuse(f"step {self._key.name!r} has not been committed: {remedy}")

    def _look_up(self, run: Run) -> Work[bool]:
        self._entry = next(iter((yield from run.post("open", step=self._key.name))["entries"]), None)
        return self._entry is not None

    def result(self) -> Any:
        if self._entry is None:
            return self._value
        if self._entry["state"] == "failed":
            name, error = self._key.name, self._entry.get("error", "")
            raise StepFailed(f"step {name!r} has failed: {error}", name, error)
        with self._checking("the recorded result of "):
            return self._decode(self._entry.get("value"))


async def _awaited(value: object) -> object:
    return await value if inspect.isawaitable(value) else value


def _return_type(function: Any) -> Any:
    target = function.func if isinstance(function, functools.partial) else function
    try:
        annotation = getattr(target, "__annotations__", {}).get("return", Any)
        return annotation if annotation is Any else evaluate(target, annotation)
    except (NameError, AttributeError, SyntaxError) as error:
        raise TypeError(f"the return annotation cannot be evaluated ({error}): pass result_type") from error
