"""Calls the handlers of the leases that have a slot."""

import asyncio
import logging
import random
import time

from .._core._outcome import MAX_DELAY_MS, Delayed, Postpone
from .._core._types import DeadLetter, Message
from ..rest.models.popped_message import PoppedMessage
from ._ack import Acker
from ._call import CallingWorker, Outcome
from ._calls import Calls
from ._dispatch import Dispatcher
from ._exits import ends_consume, is_interrupt
from ._fetch import Fetcher
from ._groups import retry_after
from ._holds import holds_in
from ._lease import Ack, Lease, error_text, stack_text
from ._pace import ROTATION_TIME
from ._renew import Renewer
from ._scope import attempt_scope
from ._task_failure import REPORTED, Refused, Undecodable, capture, refusal_delay_ms, refusal_members

_MAX_BACKOFF = 86_400  # the server takes the delay as 32 bits of milliseconds
_ALONE_RETRY_MS = 5000  # the delay of a suspect that cannot start, because another one is running

_log = logging.getLogger("regent")


class Runner:
    """Runs leases in tasks.

    Each call needs a new task and a new copy of the context, so that nothing is left from an earlier one. Where it
    can, a task therefore makes one call itself and starts the next task, which costs half as much as awaiting one.
    """

    def __init__(
        self,
        worker: CallingWorker,
        calls: Calls,
        dispatcher: Dispatcher,
        fetcher: Fetcher,
        renewer: Renewer,
        acker: Acker,
    ):
        self._worker = worker
        self._calls = calls
        self._dispatcher = dispatcher
        self._fetcher = fetcher
        self._renewer = renewer
        self._acker = acker
        self._rotates = worker.options.batch is None  # leases are kept within ROTATION_TIME
        self._tasks: dict[asyncio.Task[None], Lease] = {}

    def start(self, lease: Lease, i: int = 0) -> None:
        """Run a lease that has a slot, from message i on."""
        worker = self._worker
        if not i:
            lease.started = time.monotonic()
        lease.task = worker.loop.create_task(self._run(lease, i), context=worker.context.copy())
        lease.task.add_done_callback(self._clean_up, context=worker.context)
        self._tasks[lease.task] = lease

    async def _run(self, lease: Lease, i: int) -> None:
        """Call the handler from message i on, until it fails, may not start again or needs a new task."""
        worker, count, task = self._worker, len(lease.messages), lease.task
        size = lease.call_size(worker.batches)
        if not i and (lease.redelivered or lease.handling):
            lease.ending = await self._prepare(lease)
        while i < count and not lease.ending:
            if i:
                await self._acker.progress(lease)
            lease.ending = await self._call(lease, i, i + size)
            i += size
            if worker.inline:
                break
        task.remove_done_callback(self._clean_up)
        del self._tasks[task]
        if not lease.ending:
            if i < count:
                return self.start(lease, i)
            lease.completed = count
        elapsed = time.monotonic() - lease.started
        self._dispatcher.pace.observe(elapsed)
        self._fetcher.fit_batch(lease)
        if self._rotates and elapsed > 2 * ROTATION_TIME and not (lease.unordered or self._dispatcher.free):
            # A second turn of this length would be too long. The next pop cannot get the partition while it is leased.
            self._acker.defer()
        self._dispatcher.finish(lease)

    def _clean_up(self, task: asyncio.Task[None]) -> None:
        """Finish a lease whose task was canceled outside a handler, or interrupted."""
        lease = self._tasks.pop(task)
        if not task.cancelled() and (error := task.exception()):
            self._worker.fail(error)
        self._worker.cancel()
        if lease.call == "idle":
            lease.ending = lease.release(lease.completed)
        else:
            lease.ending = lease.end_at(lease.ack(lease.completed, "retry"), lease.completed, len(lease.messages))
        self._dispatcher.finish(lease)

    async def _prepare(self, lease: Lease) -> list[Ack]:
        """Do what must precede a lease that may have crashed a consumer. Return its release if it cannot start."""
        worker = self._worker
        if lease.handling == "alone":
            context = worker.describe(PoppedMessage.from_dict(lease.messages[0]))
            if not await worker.gate.take_turn(lease, worker.stopping, worker.lease_seconds):
                if worker.stopping.is_set():
                    return lease.release(0)
                _log.warning(
                    "regent: message may have crashed a consumer, and waits for another such message (%s)", context
                )
                return [lease.ack(0, "retry", unstarted=True, defaultRetryAfterMs=_ALONE_RETRY_MS)]
            self._acker.flush()  # a crash would lose the lingering acks
            _log.warning("regent: message may have crashed a consumer, and runs alone (%s)", context)
            if not await self._confirm_turn(lease):
                return lease.release(0)
        return []

    async def _confirm_turn(self, lease: Lease) -> bool:
        """Try to hold the gate, tell the server whether the lease is alone, and report whether it may start."""
        gate, stopping = self._worker.gate, self._worker.stopping
        is_alone = await gate.hold(lease, stopping)
        if not await self._renewer.confirm(lease, alone=is_alone):
            return False
        if lease.exclusive and not is_alone:  # only the confirmation has told so
            return await gate.hold(lease, stopping) and await self._renewer.confirm(lease, alone=True)
        lease.may_share = is_alone and not lease.exclusive
        return True

    async def _call(self, lease: Lease, start: int, end: int) -> list[Ack]:
        """Call the handler, and return the acks that end the lease unless it succeeds."""
        worker = self._worker
        if lease.hold == "dropped" or worker.stopping.is_set() or (start and self._must_give_way(lease)):
            return lease.release(start)
        # A failure ends its lease, so only the first message can have failed before.
        attempt = 1 if start else lease.messages[0]["deliveryAttempt"]
        lease.message = None
        with attempt_scope(worker.options.queue, lease.messages[start], attempt):
            try:
                result = await self._calls.handle(worker, lease, start, end, attempt)
            except (Exception, asyncio.CancelledError) as error:  # a payload or a stream cycle is invalid
                return await self._ending(error, lease, start, end, attempt)
            return [] if result is None else await self._ending(result, lease, start, end, attempt)

    def _must_give_way(self, lease: Lease) -> bool:
        """Report whether a lease has had its slot for so long that other partitions come before its next call.

        The batch size cannot prevent that for the first lease, or if the handler has become slower.
        """
        return self._rotates and time.monotonic() - lease.first_call >= ROTATION_TIME

    async def _ending(
        self, why: BaseException | Outcome, lease: Lease, start: int, end: int, attempt: int
    ) -> list[Ack]:
        """Return the acks that end a lease after a call has not succeeded."""
        if isinstance(why, asyncio.CancelledError) and self._worker.task_canceled():
            self._worker.cancel()  # the event loop is shutting down
        if why is Outcome.REFUSED:
            return lease.release(start)
        if isinstance(why, BaseException):
            for request in holds_in(why, lease.message._step_holds if lease.message else ()):
                await self._worker.controls.own_holds.set(PoppedMessage.from_dict(lease.messages[start]), request)
        if lease.has_canceled(start, end):
            if isinstance(why, BaseException) and ends_consume(why):
                self._worker.fail(why)
            # The server drops a canceled message. Any other is postponed for no time, which counts no attempt but keeps
            # its token.
            first = lease.ack(start, "retry")
            if not lease.canceled[start]:
                first.update(unstarted=True, retryAfterMs=0)
        elif isinstance(why, BaseException):
            first = await self._failure_ack(why, lease, start, end, attempt)
        else:
            first = lease.ack(start, "retry")
        if lease.call == "outlived":  # leave the time to end the process
            first["retryAfterMs"] = min(1000 * self._worker.lease_seconds, MAX_DELAY_MS)
        return lease.end_at(first, start, end)

    async def _failure_ack(self, error: BaseException, lease: Lease, i: int, end: int, attempt: int) -> Ack:
        """Report the error of a call, and return the ack for its first message."""
        if isinstance(error, Postpone) and not isinstance(error, Refused):
            return lease.ack(i, "retry", unstarted=True, **error._ack_members())
        worker, m = self._worker, PoppedMessage.from_dict(lease.messages[i])
        delay_ms, rollout = error.delay_ms if isinstance(error, Refused) else 0, worker.options.rollout
        if rollout and isinstance(error, Undecodable):
            delay_ms = await refusal_delay_ms(worker.request, refusal_members(m, error, rollout))
        if delay_ms:
            _log.info("regent: job waits for a worker that understands it (%s): %s", worker.describe(m), error)
            # Unlike retryAfterMs, this returns its token.
            return lease.ack(i, "retry", unstarted=True, defaultRetryAfterMs=delay_ms)
        if ends_consume(error):
            worker.fail(error)
            blameless = is_interrupt(error)
        else:
            blameless = worker.canceled.is_set() and lease.call not in ("abandoned", "outlived")
        if blameless:
            await worker.report("handler canceled", error, m, attempt)
            return lease.ack(i, "retry")
        if end - i > 1 and not isinstance(error, Delayed):
            # The error does not tell which message is responsible. The further calls need a new delivery, so that they
            # count against a rate limit.
            await worker.report("batch failed, handling its messages one at a time", error, m)
            return lease.ack(i, "retry", split=True)
        details = {"error": error_text(error), "stack": stack_text(error)}
        retries, message = worker.options.retries, lease.message or Message(None, m, attempt)
        verdict, attempt = retries.verdict(error, message) if retries else None, message.attempt
        if verdict == "retry" and (step_delay := (message._step_retry or {}).get("retryAfterMs")) is not None:
            # The step has a limit of its own, so the task's retries are not used.
            delay = retry_after(error) or Delayed(step_delay / 1000)
            await worker.report(f"handler failed; next attempt in about {delay.delay:g} s", error, m, attempt)
            return lease.ack(i, "retry", **details, **delay._ack_members())
        if retries and verdict == "repeat":
            await worker.report("job has lost its database connection, and will run again", error, m, attempt)
            return lease.ack(i, "retry", retryAfterMs=retries.repeat_delay_ms)
        if verdict in ("last", "reject"):
            # A timeout or an exit arrives here as the cause of another error.
            reported = any(vars(each).pop(REPORTED, False) for each in (error, error.__cause__) if each is not None)
            if not reported and await self._stop_excuses(error, lease, attempt):
                await worker.report("job has failed during a stop, and will run again", error, m, attempt)
                return lease.ack(i, "retry", error=details["error"])
            level = logging.WARNING if reported else logging.ERROR
            if level == logging.ERROR:
                capture(error)
            await worker.report("job has failed for good", error, m, attempt, level=level)
        else:
            retry = f"; next attempt in about {retries.estimate_delay(error, attempt):g} s" if retries else ""
            await worker.report(f"handler failed{retry}", error, m, attempt)
        if verdict == "reject" or isinstance(error, DeadLetter):
            return lease.ack(i, "dlq", **details)
        if request := retry_after(error):
            return lease.ack(i, "failed", **details, **request._ack_members())
        if (backoff := worker.options.backoff) is None and not retries:
            return lease.ack(i, "failed", **details)  # the group's default applies
        delay_ms = _backoff_ms(1 if backoff is None else backoff, attempt)
        return lease.ack(i, "failed", **details, defaultRetryAfterMs=delay_ms)

    async def _stop_excuses(self, error: BaseException, lease: Lease, attempt: int) -> bool:
        """Report whether a job that would fail for good runs again, because the worker is stopping."""
        worker, retries = self._worker, self._worker.options.retries
        wait = retries.wait_for_stop(error, attempt, time.monotonic() - lease.started) if retries else None
        if wait is None or lease.call in ("abandoned", "outlived"):
            return False
        await worker.stopping.sleep(wait)
        return worker.is_stopping()


def _backoff_ms(first: float, attempt: int) -> int:
    """Return 1, 4, 16 or 64 times first, plus up to 25% of jitter."""
    return int(1000 * min(first * 4 ** min(attempt - 1, 3) * random.uniform(1, 1.25), _MAX_BACKOFF))
