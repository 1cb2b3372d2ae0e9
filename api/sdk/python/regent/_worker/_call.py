"""One call of a handler, in a context of its own and in a thread or a task of its own."""

import asyncio
import contextlib
import contextvars
import decimal
import enum
import functools
import inspect
import itertools
import math
import threading
import time
import traceback
import weakref
from collections.abc import Awaitable, Callable, Coroutine, Iterator
from typing import Any

from .._core._middleware import Delivery
from .._core._outcome import JobCanceled, TimeLimit, time_limit
from .._core._types import LeaseLost, Message
from .._core._waiting import Interrupted
from .._django_support import _django
from ._abandon import Abandoned, until_orphaned
from ._advice import add_advice
from ._base import WorkerBase
from ._controls import Controls
from ._current_job import CurrentJob, ProgressSender, running_job
from ._exits import is_interrupt
from ._groups import raise_request_in
from ._lease import Cancellation, Lease, RunningCall
from ._lease_age import may_expire
from ._renew import Renewer
from ._scope import same_scope
from ._slots import Loan, current_loan
from ._subprocesses import kill_awaited

_Work = Callable[[], Coroutine[Any, Any, None]]
_EXITS = (contextlib.ExitStack.__exit__.__code__, contextlib.AsyncExitStack.__aexit__.__code__)

current_cancellation: contextvars.ContextVar[Cancellation] = contextvars.ContextVar("regent.cancellation")


class Outcome(enum.Enum):
    """The results of a call that are neither a success nor a failure."""

    REFUSED = enum.auto()  # it was not allowed to start
    STALE = enum.auto()  # it has not started, because the controls must be read first
    EXPIRING = enum.auto()  # it has not started, because its lease must be renewed first
    REPEAT = enum.auto()  # its messages must be delivered again


Result = BaseException | Outcome | None
"""None means success. Errors are returned, because a future cannot hold StopIteration, nor a task SystemExit."""


class CallingWorker(WorkerBase):
    """What a call needs of its worker."""

    controls: Controls
    renewer: Renewer
    abandoned: Abandoned


class Call(RunningCall):
    """Calls the handler inside the middleware and the timeout. It is always awaited, to keep the order."""

    _result: Result = Outcome.REFUSED
    _began = math.inf  # when it was allowed to start
    _limit: TimeLimit | None = None  # once the handler has been called
    _unstarted = False  # the handler was not called, because the lease may have ended during the middleware

    def __init__(self, worker: CallingWorker, lease: Lease, start: int, messages: list[Message], argument: object):
        self.lease, self.info, self.cancellation = lease, messages[0].info, Cancellation()
        self._worker, self._start, self._messages, self._argument = worker, start, messages, argument
        self._end = start + len(messages)
        self._loan = worker.share and Loan(worker.share)
        self._progress = ProgressSender(worker, messages[0])
        self._job = CurrentJob(messages[0], self._progress.report)

    async def run(self) -> Result:
        """Make the call. If the worker is inline, the handler uses the current task and its context."""
        worker, timeout = self._worker, self._worker.options.timeout
        worker.running_calls.add(self)
        try:
            if worker.inline:
                self.task = self.lease.task
                await self._in_task(self._on_loop)
            else:
                self._start_apart()
                if timeout and not await self._ends_in_time(timeout):
                    if self._limit:
                        self._limit.tell()  # its failure is reported, so it can no longer succeed
                    failure = await worker.abandoned.add(self)
                    if not (self.ended.done() and self._job._run and self._job._run.has_overrun):
                        return failure
                await self.ended
            if self._progress.latest is not None:
                await self._progress.finish()
            if self._job._misuse and isinstance(self._result, Exception | None):  # the handler may have caught it
                return self._job._misuse
            if run := self._job._run:
                self.lease.message = run.message
                verdict, run.verdict = run.verdict, None  # its traceback refers to the run
                if verdict and self._result is None:  # middleware has suppressed it
                    self._result = verdict
            return Outcome.REFUSED if self._unstarted else self._result
        finally:
            self._result = None  # an error's traceback refers to this call, and the cycle would keep the handler's data
            worker.running_calls.discard(self)
            worker.gate.leave(self.lease)
            if self._loan:
                self._loan.close()

    def _start_apart(self) -> None:
        """Start the call in a thread or in another task."""
        # Middleware must begin and end in one context, and the handler must see the variables that it sets there.
        context = contextvars.copy_context()
        self.ended = self._worker.loop.create_future()

        def after_thread(work: _Work | None, _: BaseException | None) -> None:
            self._worker.inbox.put(functools.partial(self._proceed, work, context))

        if threads := self._worker.threads:
            threads.start(functools.partial(context.run, self._in_thread), after_thread)
        else:
            self._proceed(self._on_loop, context)

    def _proceed(self, work: _Work | None, context: contextvars.Context | None = None) -> None:
        if work:
            self.task = self._worker.loop.create_task(self._in_task(work), context=context)
            self.task.add_done_callback(self._after_task)
        elif not self.ended.done():
            self.ended.set_result(None)

    def _after_task(self, task: asyncio.Task[None]) -> None:
        if not task.cancelled():
            task.exception()  # an interrupt, which is also the result
        self._proceed(None)

    async def _ends_in_time(self, timeout: float) -> bool:
        """Wait for the timeout or a cancellation, and then for the grace period, which blocking cannot shorten."""
        self._canceling = self._worker.loop.create_future()
        while not self.cancellation.interrupts and (left := self._began + timeout - time.monotonic()) > 0:
            if await self._wait(min(left, timeout), self._canceling):
                return True
        self.lease.call = "timed_out"
        return await self._wait(self._worker.options.grace)

    async def _wait(self, seconds: float, *others: asyncio.Future[None]) -> bool:
        try:
            await asyncio.wait([self.ended, *others], timeout=seconds, return_when=asyncio.FIRST_COMPLETED)
        except asyncio.CancelledError:  # the event loop is shutting down
            self._worker.cancel()
            return await self._wait(seconds, *others)
        return self.ended.done()

    def _admit(self) -> bool:
        """Decide whether the call may start. Nothing may suspend between this and the start."""
        worker, lease = self._worker, self.lease
        if lease.hold == "dropped" or worker.is_stopping() or lease.has_canceled(self._start, self._end):
            return False
        if lease.has_expired(self._start, self._end):
            return False
        if (permitted := worker.controls.permit(lease, self._start)) is None:
            self._result = Outcome.STALE
            return False
        if not permitted:
            lease.call = "refused"
            return False
        if may_expire(lease.renewed, worker.lease_seconds):
            if not lease.must_take_back_start(self._start, worker.lease_seconds):
                self._result = Outcome.EXPIRING
            return False
        if not worker.gate.enter(lease) or (worker.lifetime and not worker.lifetime.admit()):
            return False
        lease.call = "started"
        decimal.setcontext(decimal.getcontext().copy())  # it is changed in place
        current_cancellation.set(self.cancellation)
        running_job.set(weakref.ref(self._job))
        if self._loan:
            current_loan.set(self._loan)
        self._began, self._result = time.monotonic(), Outcome.REPEAT  # until it has a result
        if not self._start:
            lease.first_call = self._began
        return True

    def _fail(self, error: BaseException) -> None:
        self._result = error
        add_advice(error)
        # The exit of this module's stack has ended, but its frame holds the error whose traceback it is part of.
        for (caller, _), (frame, _) in itertools.pairwise(traceback.walk_tb(error.__traceback__)):
            if frame.f_code in _EXITS and caller.f_globals is globals():
                frame.clear()
        # An interrupt goes on at once, unless that would abort an event loop that is already shutting down.
        if is_interrupt(error) and not self.lease.task.cancelling():
            raise error

    def _managers(self) -> Iterator[Any]:
        """Yield the context manager of each middleware. Since that can wait for long, check the lease afterward."""
        options = self._worker.options
        if options.middleware:
            delivery = Delivery(options.queue, options.group, self._messages, self._messages[0].attempt)
            yield from (layer(delivery) for layer in options.middleware)
            if self.lease.hold == "dropped" or self.lease.renewed.age() >= self._worker.lease_seconds:
                self._unstarted = True
                raise LeaseLost("lease lost before the handler was called")

    def _in_thread(self) -> _Work | None:
        """Call a plain function. Return the rest of the call if it returns an awaitable, as a lambda can."""
        options, self.thread = self._worker.options, threading.get_ident()
        held = _django.begin_request(self._worker.django.limit)
        try:
            if not self._admit():
                return None
            with contextlib.ExitStack() as stack:
                for manager in self._managers():
                    if _is_async(manager):
                        text = "handler middleware that returns an async context manager needs an async def handler"
                        self._worker.loop.call_soon_threadsafe(self._worker.fail, TypeError(text))
                        self._result = Outcome.REFUSED
                        return None
                    stack.enter_context(manager)
                self._limit = stack.enter_context(time_limit(options.timeout)) if options.timeout else None
                if inspect.isawaitable(result := self._handle()):
                    return functools.partial(self._finish, result, stack.pop_all())
            self._result = None
        except BaseException as error:
            self._fail(error)
        finally:
            _django.end_request(held, self._worker.django.limit)
            self.thread = None
        return None

    def _handle(self) -> object:
        try:
            return self._worker.options.handle(self._argument)
        except ExceptionGroup as group:
            raise_request_in(group)
            raise

    async def _finish(self, result: Awaitable[object], stack: contextlib.ExitStack) -> None:
        with stack:
            await self._await_handler(result)
        self._result = None

    async def _in_task(self, work: _Work) -> None:
        try:
            self.coroutine = self._worker.django.surround(work, self._note_thread) if _django.loaded() else work()
            with same_scope():
                await (until_orphaned(self.coroutine, self) if self._worker.options.timeout else self.coroutine)
        except BaseException as error:
            if not self._worker.loop.is_running():  # the garbage collector is closing the coroutine
                raise
            if self._worker.lifetime:
                kill_awaited(error)
            self._fail(error)

    def _note_thread(self) -> None:
        self.thread = threading.get_ident()

    async def _on_loop(self) -> None:
        options = self._worker.options
        if not self._admit():
            return
        if options.middleware or options.timeout:
            async with contextlib.AsyncExitStack() as stack:
                for manager in self._managers():
                    if _is_async(manager):
                        await stack.enter_async_context(manager)
                    else:
                        stack.enter_context(manager)
                self._limit = stack.enter_context(time_limit(options.timeout)) if options.timeout else None
                await self._await_handler(self._handle())
        else:
            await self._await_handler(self._handle())
        self._result = None

    async def _await_handler(self, result: object) -> None:
        if not inspect.isawaitable(result):
            return
        canceled, self._suspended = self._worker.canceled, True
        if canceled.is_set():
            self.cancel()
        if self.cancellation.interrupts:  # while its middleware was waiting
            self._worker.loop.call_soon(self._interrupt)
        try:
            if self._limit is None:
                await result
            else:
                async with asyncio.timeout(None) as scope:
                    timer = self._worker.loop.call_later(self._limit.left(), self._time_out, self._limit, scope)
                    try:
                        await result
                    finally:
                        timer.cancel()
        except ExceptionGroup as group:
            raise_request_in(group)
            raise
        except asyncio.CancelledError:
            if canceled.is_set() and self.task:
                self.task.uncancel()
                raise Interrupted("the consumer is stopping") from None
            if self._interrupted and self.task and self.task.cancelling() == 1:
                raise JobCanceled("the job was canceled") from None
            raise
        finally:
            self._suspended = False
            if self._interrupted and self.task:
                self.task.uncancel()

    def _time_out(self, limit: TimeLimit, scope: asyncio.Timeout) -> None:
        """Interrupt the handler when no step is running. Each interrupts itself, and must then record how it ends."""
        if not self._suspended:
            return
        limit.expire()
        if step := self._job._run and self._job._run.running_step():
            asyncio.wrap_future(step).add_done_callback(lambda _: self._time_out(limit, scope))
        else:
            limit.tell()
            scope.reschedule(self._worker.loop.time())


def _is_async(manager: object) -> bool:
    return not hasattr(manager, "__enter__") and hasattr(manager, "__aenter__")
