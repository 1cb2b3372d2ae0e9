"""The consume loop. It runs on asyncio; _threads adapts it to the synchronous client."""

import asyncio
import contextlib
import contextvars
import time
from collections.abc import Callable
from typing import Any, cast

from .._core._outcome import JobCanceled, job_limit, passed_limit, step_limit
from .._core._pool import Inbox
from .._core._waiting import Interrupted
from .._transport._requests import Requests
from ._abandon import Abandoned
from ._ack import Acker
from ._call import CallingWorker, current_cancellation
from ._calls import Calls
from ._cancel import Cancellations
from ._controls import Controls
from ._dispatch import Dispatcher
from ._exits import ends_consume
from ._fetch import Fetcher
from ._lease import Lease
from ._options import Options
from ._own_ack import dispatchers
from ._renew import Renewer
from ._run import Runner
from ._stops import watching

_DEFINITION_POLL = 0.05  # another thread sends the definition

_current: contextvars.ContextVar[Worker] = contextvars.ContextVar("regent.worker")


def canceled() -> bool:
    """Report, inside a handler, whether its job is canceled, or its timeout or the grace period after a stop is over.

    Inside a step, the step's own timeout counts too. Python cannot interrupt a plain function. One that runs for long
    should check this and raise any exception. After a stop, its message is then released without counting as a failure.
    """
    if job_canceled() or is_aborted() or job_limit.get().has_passed():
        job_limit.get().tell()
        return True
    return step_limit.get().has_passed()


def job_canceled() -> bool:
    """Report, inside a handler, whether one of its messages has been canceled."""
    cancellation = current_cancellation.get(None)
    return cancellation is not None and cancellation.found


def is_aborted() -> bool:
    """Report whether a stop, or a cancellation that is not deferred, interrupts the handler."""
    worker, cancellation = _current.get(None), current_cancellation.get(None)
    return bool((worker and worker.canceled.is_set()) or (cancellation and cancellation.interrupts))


def is_interrupted() -> bool:
    """Report whether raise_if_interrupted would raise an error. Unlike canceled, this tells the function nothing."""
    return is_aborted() or job_limit.get().has_passed() or step_limit.get().has_passed()


def raise_if_interrupted() -> None:
    """Raise the error with which a cancellation, a timeout or a stop interrupts the handler, if one does."""
    if (cancellation := current_cancellation.get(None)) and cancellation.interrupts:
        job_limit.get().tell()
        raise JobCanceled("the job was canceled")
    if limit := passed_limit():
        limit.tell()
        raise limit.error()
    if is_aborted():
        job_limit.get().tell()
        raise Interrupted("the consumer is stopping")


def current_worker() -> Worker:
    """Return the worker of the running handler."""
    return _current.get()


def is_stopping_after(seconds: float | None) -> bool:
    """Report, in the thread of a handler, whether its worker is stopping after a result of Retries.wait_for_stop."""
    if seconds is None or (worker := _current.get(None)) is None:
        return False
    time.sleep(seconds)
    return worker.is_stopping()


class Worker(CallingWorker):
    """One consume call.

    A lease passes through its parts in this order: the fetcher pops it, the dispatcher gives it a slot, the runner
    calls its handlers while the renewer extends it, and the acker reports the results. The Go and TypeScript clients
    have the same parts. Here they are driven by callbacks and have no tasks that live as long as the worker, because
    asyncio.run cancels every task when it ends, and the leases must still be released then.
    """

    def __init__(self, options: Options, requests: Requests, calls: Calls):
        super().__init__(options, requests, calls.batches)
        self.awaits_definition: Callable[[], bool] = lambda: False  # a pop would create the queue with other options
        self.controls = Controls(self)
        self.dispatcher = Dispatcher(
            self,
            start=self._start,
            submit=lambda lease: self.acker.submit(lease),
            reconsider=lambda: self.fetcher.reconsider(),
        )
        self.fetcher: Fetcher = Fetcher(self, self.dispatcher, self.controls)
        self.renewer = Renewer(self, self.dispatcher)
        self.cancellations = Cancellations(self, self.dispatcher)
        self.acker: Acker = Acker(self, self.dispatcher, self.renewer, self.controls)
        self.abandoned = Abandoned(self, self.dispatcher, self.renewer)
        self.runner: Runner = Runner(self, calls, self.dispatcher, self.fetcher, self.renewer, self.acker)
        self.context.run(_current.set, self)

    async def run(self) -> None:
        """Return when the worker has stopped and all its leases have ended."""
        self.loop, canceled = asyncio.get_running_loop(), False
        self.inbox = Inbox(self.loop)
        if self.share:
            self.share.loop, self.share.wake = self.loop, lambda: self.inbox.put(self.dispatcher.dispatch)
        self.inline = not self.threads and not self.options.timeout
        self._task = cast(asyncio.Task[Any], asyncio.current_task())
        self._earlier_cancellations = self._task.cancelling()
        dispatchers.add(self.dispatcher)
        try:
            with contextlib.nullcontext() if self.options.stop is None else watching(self.is_stopping, self._stop_soon):
                while self.awaits_definition() and not self.stop_requested():
                    await self.stopping.sleep(_DEFINITION_POLL)
                self.fetcher.reconsider()
                await self.stopping.wait()
            await self._close()
        except asyncio.CancelledError:
            canceled = True
            self.cancel()
            await self._close_after_cancellation()
            raise
        finally:
            dispatchers.discard(self.dispatcher)
            if self.share:
                self.share.wake = lambda: None
            self.renewer.close()
            self.cancellations.close()
            self.django.close()
            for lease in self.dispatcher.held:  # only if the task was canceled twice
                self.gate.leave(lease)
                self.gate.end_turn(lease)
            abandoned = self.abandoned.close(canceled)
        if abandoned and not (self._failure and ends_consume(self._failure)):
            raise abandoned from self._failure
        if self._failure:
            raise self._failure

    def _start(self, lease: Lease) -> None:
        self.renewer.start(lease)
        self.cancellations.start()
        self.runner.start(lease)

    def _stop_soon(self, error: Exception | None) -> None:
        """Stop from another thread."""
        with contextlib.suppress(RuntimeError):  # the loop has already ended
            self.loop.call_soon_threadsafe(lambda: self.fail(error) if error else self.stopping.set())

    async def _close_after_cancellation(self) -> None:
        """Another cancellation ends the wait, unless all tasks get it, as they do at the end of the event loop."""
        other_task = asyncio.create_task(asyncio.Event().wait())
        try:
            await self._close()
        except asyncio.CancelledError:
            if not other_task.cancelling():
                raise
            await self._close()
        finally:
            other_task.cancel()

    async def _close(self) -> None:
        grace = asyncio.get_running_loop().call_later(self.options.grace, self.cancel)
        try:
            self.acker.flush()
            self.renewer.report_stop()
            await self.fetcher.close()
            await self.dispatcher.close()
            self.renewer.close()
            self.cancellations.close()
            while self._tasks:
                await asyncio.wait(self._tasks)
        finally:
            grace.cancel()
