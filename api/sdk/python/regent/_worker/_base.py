"""What the parts of a worker share."""

import asyncio
import contextvars
import inspect
import logging
from collections.abc import Awaitable, Callable, Coroutine
from typing import Any, cast

import httpx

from .._core import _release
from .._core._exchange import Caller, Exchange, require_release_async, run_async
from .._core._http import raise_unless_result, retry_delay
from .._core._pool import Inbox, Pool
from .._core._types import RegentError, job_id
from .._core._waiting import Interrupted, Interrupter
from .._django_support._django import AsyncRequests
from .._transport._requests import Requests
from ..rest.models.popped_message import PoppedMessage
from ._advice import refuse_greenlets, refuse_repeated_main
from ._alone import process_gate
from ._exits import ends_consume
from ._idle import IdleTasks
from ._lease import RunningCall
from ._lifetime import Lifetime
from ._options import Options
from ._proxy import ProxyOutage
from ._slots import Share

STOP_TIME = 1.0
"""For how many seconds a stopping worker waits for each last response: to its pop, its report and its notices."""

_log = logging.getLogger("regent")


class _SelfEndingTask(asyncio.Task[Any]):
    """Ignores the cancellation that asyncio.run gives all tasks at its end, while the event loop is not running."""

    def cancel(self, msg: Any = None) -> bool:
        return self.get_loop().is_running() and super().cancel(msg)


class WorkerBase:
    """The settings of a worker, its stop, its tasks and requests, and the handling of errors."""

    pop_linger: float = STOP_TIME
    """How many seconds a pop may continue after a stop."""

    threads: Pool | None = None
    """Runs the handler, unless that is called on the event loop."""

    share: Share | None = None
    """The slots of a task whose worker has a limit."""

    lifetime: Lifetime | None = None
    """Set in a process that a command has started, and will replace."""

    idle_tasks: IdleTasks | None = None
    """Set for a task whose worker has several."""

    has_reached_server = False

    inline: bool
    """Whether the runner's tasks call the handler themselves. With a timeout they must be free to abandon it."""

    loop: asyncio.AbstractEventLoop
    inbox: Inbox
    _task: asyncio.Task[Any]  # of consume
    _earlier_cancellations: int  # that this task had received when consume began

    def __init__(self, options: Options, requests: Requests, batches: bool):
        refuse_greenlets()
        refuse_repeated_main("start a consumer")
        self.options = options
        self.batches = batches  # a call may have a whole lease
        self.lease_seconds = int(options.lease)
        self.stopping = Interrupter()  # no further handler may start
        self.canceled = Interrupter()  # the grace period is over
        self.is_told_to_stop: Callable[[], bool] = lambda: False  # a signal shows here before a supervisor polls it
        self.gate = process_gate()
        self.running_calls: set[RunningCall] = set()
        self.django = AsyncRequests(self.canceled)
        self._requests = requests
        self._failure: BaseException | None = None
        self._tasks: set[asyncio.Task[Any]] = set()
        self.context = contextvars.copy_context()  # every task and every call starts from a copy

    def is_stopping(self) -> bool:
        """Report, in any thread, whether no further handler may start."""
        stop = self.options.stop
        return self.stopping.is_set() or (stop is not None and stop.is_set()) or self.is_told_to_stop()

    def stop_requested(self) -> bool:
        """Do the same as is_stopping in the event loop, and end the waits that a stop ends."""
        if stopping := self.is_stopping():
            self.stopping.set()
        return stopping

    def is_retiring(self) -> bool:
        """Report whether the process starts no further job. Unlike a stop, that does not limit the running ones."""
        return self.lifetime is not None and self.lifetime.is_retiring

    def task_canceled(self) -> bool:
        """Report whether the task of consume has been canceled, as all tasks are when the event loop shuts down.

        Any other cancellation comes from the application's code, such as a watchdog, and concerns only that code.
        """
        return self._task.cancelling() > self._earlier_cancellations

    def cancel(self) -> None:
        """Stop without a grace period, or end it."""
        self.stopping.set()
        if not self.canceled.is_set():
            self.canceled.set()
            for call in self.running_calls:
                call.cancel()

    def fail(self, error: BaseException) -> None:
        """Stop, and make consume raise error. One such as SystemExit takes precedence and allows no grace period."""
        if self._failure is None or ends_consume(error) > ends_consume(self._failure):
            self._failure = error
        if ends_consume(error):
            self.cancel()
        self.stopping.set()

    def spawn[T](
        self, work: Coroutine[Any, Any, T], then: Callable[[T | None], None], ends_itself: bool = False
    ) -> asyncio.Task[T]:
        """Run work in a task and pass its result to then. If it raises or is canceled, stop and pass None.

        With ends_itself, work ends soon after a stop, and the end of the event loop waits for that.
        """

        def done(task: asyncio.Task[T]) -> None:
            self._tasks.remove(task)
            result = None
            if task.cancelled():
                self.cancel()
            elif error := task.exception():
                self.fail(error)
            else:
                result = task.result()
            then(result)

        create = _SelfEndingTask if ends_itself else asyncio.create_task
        task: asyncio.Task[T] = create(work, context=self.context.copy())
        self._tasks.add(task)
        task.add_done_callback(done)
        return task

    async def run_exchange[T](self, caller: Caller, exchange: Exchange[T]) -> T:
        """Run an operation of the client."""
        return await run_async(caller, exchange)

    async def require_release(self) -> None:
        """Raise RegentError if the server is too old. A worker's other requests all follow a pop."""
        if not _release.has_passed(self._requests.client):
            await self.stopping.limit(self._check_release())

    async def _check_release(self) -> None:
        await require_release_async(cast(httpx.AsyncClient, self._requests.client))

    async def request(self, method: str, path: str, **arguments: Any) -> httpx.Response:
        """Make one request and raise RegentError for an error response."""
        return self._checked(await self._requests.send(method, path, **arguments))

    def may_block(self) -> bool:
        """Report whether a handler's thread can call request_blocking."""
        return self._requests.blocks and not self.canceled.is_set()

    def request_blocking(self, method: str, path: str, **arguments: Any) -> httpx.Response:
        """Do the same as request in the calling thread, which saves four switches between threads."""
        return self._checked(self._requests.prepare(method, path, **arguments)())

    def _checked(self, response: httpx.Response) -> httpx.Response:
        _release.note(self._requests.client, response)
        raise_unless_result(response)
        self.has_reached_server = True
        return response

    async def pop(self, path: str, params: dict[str, Any]) -> httpx.Response:
        """Make a request that waits for messages."""
        return await self.request("GET", path, params=params)

    async def retry[T](self, call: Callable[[], Awaitable[T]], until: Interrupter, linger: float = 0) -> T:
        """Repeat call until it succeeds or is rejected. Raise Interrupted at most linger seconds after until."""
        attempt, outage = 1, ProxyOutage()
        while True:
            try:
                result = await until.limit(call(), linger)
            except (RegentError, httpx.TransportError) as error:
                if outage.is_final(error, attempt, self.has_reached_server) or attempt == self.options.tries:
                    raise
                await self.report("request failed, retrying", error)
                if not await until.sleep(retry_delay(attempt, error)):
                    raise Interrupted from error
                attempt += 1
            else:
                if attempt > 1:
                    _log.info("regent: reconnected (queue=%r)", self.options.queue)
                return result

    def describe(self, m: PoppedMessage | None) -> str:
        """Return the names that a log line needs."""
        if self.options.retries:  # only a task has them
            job = f" job={job_id(m.transaction_id, m.headers or None)!r}" if m else ""
            return f"task={self.options.queue!r}{job}"
        text = f"queue={self.options.queue!r} group={self.options.group!r}"
        return f"{text} partition={m.partition!r} transaction_id={m.transaction_id!r}" if m else text

    async def report(
        self,
        what: str,
        error: BaseException,
        m: PoppedMessage | None = None,
        attempt: int = 1,
        about: PoppedMessage | None = None,
        level: int = logging.WARNING,
    ) -> None:
        """Log an error and pass it to on_error. m is the message that has failed, and about one that is only logged."""
        context = f"{self.describe(m)} attempt={attempt}" if m else self.describe(about)
        _log.log(level, "regent: %s (%s): %r", what, context, error, exc_info=error if m or about else None)
        try:
            if self.options.on_error and inspect.isawaitable(result := self.options.on_error(error, m)):
                await result
        except (Exception, asyncio.CancelledError) as failure:
            if isinstance(failure, asyncio.CancelledError) and self.task_canceled():
                raise
            _log.exception("regent: error hook failed")
