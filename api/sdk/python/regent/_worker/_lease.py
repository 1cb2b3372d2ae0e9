"""The state of one lease and of its running call, and the acks for it."""

import asyncio
import contextlib
import re
import time
import traceback
from collections.abc import Coroutine, Sequence
from datetime import datetime
from typing import Any, Literal

from .._core._journal_errors import RecordedFailure
from .._core._tracebacks import format_from_application, leaves
from .._core._types import DeadLetter, Message
from ..rest.models.popped_message import PoppedMessage
from ._lease_age import Instant

# The numbers of characters of a handler's error and of its stack trace that are sent to the server.
_MAX_ERROR_LENGTH = 4000
_MAX_STACK_LENGTH = 16_000

# The server decides whether a job has expired. With a fast clock, a worker would otherwise refuse a fresh one for ever.
_EXPIRY_MARGIN = 0.1

Popped = dict[str, Any]
"""A message as the server sent it. It becomes a PoppedMessage only when its handler starts."""

Ack = dict[str, Any]
"""An item of an ack request."""

Lane = tuple[str, int]
"""Identifies the leases that must not run at the same time.

They are those of an ordered partition, or those that begin with the same unordered message.
"""

# The table in the Go client's worker_states.go describes these states and their transitions.
LeaseState = Literal["waiting", "running", "aside", "finishing", "finished", "ended"]
CallState = Literal["idle", "refused", "started", "timed_out", "abandoned", "outlived"]
AcksState = Literal["settled", "due", "sending", "due_again"]
HoldState = Literal["valid", "superseded", "dropped"]


class Lease:
    """One popped batch, which belongs to a single partition.

    An unordered lease has the messages of one call. Times are those of time.monotonic.
    """

    state: LeaseState = "waiting"
    call: CallState = "idle"
    acks: AcksState = "settled"
    hold: HoldState = "valid"

    started: float  # when it got a slot
    # When the first call began. The wait for the controls before it is left out of ROTATION_TIME, or a slow server
    # would reduce each lease to one call.
    first_call: float
    task: asyncio.Task[None]  # the runner's latest
    has_turn = False  # its message is the suspect that may run; see Gate
    may_share = False  # it holds the gate, but only until its time is up
    exclusive = False  # the server wants it to run alone to its end
    message: Message | None = None  # of the latest call, if that has steps, which change its attempts
    reads = 0  # of the controls, for the next call
    let_go: asyncio.Future[None]  # while the lease is aside, this ends the wait for its handler
    completed = 0  # the number of messages whose handler has succeeded
    own_acks = 0  # the number of messages that the handler has acknowledged, perhaps without committing
    sent = 0  # the number of messages whose completion has been put in a request, or committed by a stream cycle
    canceled: Sequence[bool] = ()  # for each message, once a cancellation is found
    interrupting: Sequence[bool] = ()  # likewise, whether that is not deferred, and so interrupts its call
    answered: asyncio.Event | None = None  # set when the acks are settled

    # Only the renewer writes these fields, and renewed.
    renewing = False
    reported_timeout = reported_stop = False  # by the latest renewal
    offered = False  # a renewal has offered the tokens of the messages that wait behind a slow handler
    # The message whose handler the renewer has seen, since when, and the running time of the next warning.
    watch = (-1, 0.0, 0.0)

    def __init__(self, messages: list[Popped], response: dict[str, Any], sent: Instant):
        self.id: str = messages[0]["leaseId"]
        self.partition: str = messages[0]["partitionId"]
        # An ack affects only its own message, except for a completion by offset.
        self.unordered: bool = messages[0].get("unordered", False)
        # The lease has the newest message of its partition, and stands for all before it.
        self.conflated: bool = response.get("conflation", False)
        self.lane: Lane = (self.partition, messages[0]["offset"] if self.unordered else -1)
        self.messages, self._received = messages, time.monotonic()
        # The earliest time at which the server can have sent it.
        self.granted: float = sent.monotonic + response.get("waitedMs", 0) / 1000
        # The earliest time at which the server can have granted or last extended it.
        self.renewed = sent.plus(response.get("leasedAfterMs", 0) / 1000)
        self.handling: str | None = messages[0].get("handling")  # "singly" or "alone", if the server asks for it
        # If a transaction id occurs twice, the batch cannot be acknowledged in parts, because a retried ack of the
        # first occurrence would complete the second.
        self.distinct = len(messages) == 1 or len({m["transactionId"] for m in messages}) == len(messages)
        # A first message that has been delivered before may have crashed a consumer.
        self.redelivered: bool = messages[0]["deliveryAttempt"] > 1
        self.ending: list[Ack] = []  # for the messages that are not completed, if the lease ends early
        self.outputs: dict[int, dict[str, Any]] = {}  # the members for each completion, until that is sent

    @property
    def finished(self) -> bool:
        """Whether no further handler will run."""
        return self.state in ("finishing", "finished", "ended")

    @property
    def timed_out(self) -> bool:
        """Whether the latest call has outlived its timeout."""
        return self.call in ("timed_out", "abandoned", "outlived")

    def call_size(self, batches: bool) -> int:
        """Return the number of messages in each call."""
        return len(self.messages) if batches and not self.redelivered and self.handling != "singly" else 1

    def follows(self, earlier: Lease, index: int = -1) -> bool:
        """Report whether this lease shows that a message of an earlier lease of its lane is finished.

        With conflation, a later message can also be another attempt at it.
        """
        is_later: bool = self.messages[0]["offset"] > earlier.messages[index]["offset"]
        return is_later and not (self.conflated and self.redelivered)

    def has_canceled(self, start: int, end: int) -> bool:
        """Report whether a message from start to before end is known to be canceled."""
        return True in self.canceled[start:end]

    def has_expired(self, start: int, end: int) -> bool:
        """Report whether a job from start to before end seems to have expired while it waited in this worker."""
        for m in self.messages[start:end]:
            if "headers" in m and (text := m["headers"].get("regent-expires-at")):
                with contextlib.suppress(ValueError, TypeError):
                    if not m.get("hasJournal") and datetime.fromisoformat(text).timestamp() <= time.time():
                        return time.monotonic() - self._received >= _EXPIRY_MARGIN
        return False

    def must_take_back_start(self, index: int, lease_seconds: int) -> bool:
        """Report whether a message is the first delivery of a job with an expiry, under a lease that may have ended.

        A renewal that fails would leave it counted as the job's start, whereas even a late release is accepted.
        """
        m = self.messages[index]
        is_first = m["deliveryAttempt"] == 1 and "headers" in m and "regent-expires-at" in m["headers"]
        return is_first and self.renewed.age() >= lease_seconds

    def passed_by_own_ack(self) -> bool:
        """Report whether the handler's own ack can be the reason why the server no longer accepts the lease."""
        return self.own_acks == len(self.messages) or self.own_acks > self.completed

    def ack(self, index: int, status: str, **members: object) -> Ack:
        """Return an ack for one of the messages."""
        m = self.messages[index]
        # Without the offset, a repeated id would match the wrong message after a handler's own ack.
        ids = {"transactionId": m["transactionId"], "partitionId": self.partition, "offset": m["offset"]}
        return {**ids, "leaseId": self.id, "status": status, **members}

    def release(self, index: int) -> list[Ack]:
        """Return the acks that release the messages from index on, without counting a delivery attempt.

        In an ordered lease, the first implies the others.
        """
        rest = range(index, len(self.messages))
        return [self.ack(i, "retry", unstarted=True) for i in (rest if self.unordered else rest[:1])]

    def end_at(self, first: Ack, start: int, end: int) -> list[Ack]:
        """Return the acks that end the lease with a call from start to before end. first is the ack for start."""
        acks = [first]
        if self.unordered:
            # The call's other messages return after the same delay. A split counts no attempt, but unlike a release it
            # keeps the token of a message whose handler has run.
            delay = {name: first[name] for name in ("retryAfterMs", "retryAfterSeconds") if name in first}
            acks += [self.ack(i, "retry", split=True, **delay) for i in range(start + 1, end)]
        elif start < self.own_acks < end:
            # If the handler has committed its own ack, the server rejects the first, and this one releases the rest.
            # Otherwise the first decides, because it is for an earlier message.
            acks.append(self.ack(self.own_acks, "retry"))
        return acks + self.release(max(end, self.own_acks))


class Cancellation:
    """What the context of a call knows of it. The call refers to its context, so this must not refer to the call."""

    found = False  # one of its messages has been canceled
    interrupts = False  # and the call may not end by itself, as it does if a hook on_cancel will undo its work


class RunningCall:
    """The part of a Call that is needed to cancel or abandon it."""

    lease: Lease
    info: PoppedMessage  # its first message
    ended: asyncio.Future[None]  # only if the call runs apart from the runner's task
    task: asyncio.Task[None] | None = None
    coroutine: Coroutine[Any, Any, None] | None = None  # that the task awaits
    thread: int | None = None  # that runs its blocking code
    orphaned = False  # the call is abandoned, and consume has ended
    cancellation: Cancellation
    _start: int  # the index of its first message
    _end: int
    _suspended = False  # the task is awaiting the handler
    _interrupted = False  # the task has been canceled because its job has been
    _canceling: asyncio.Future[None] | None = None  # with a timeout, this begins the grace period early

    def check_canceled(self) -> None:
        """Tell the call of a canceled message, and interrupt it unless the cancellation is deferred."""
        self.cancellation.found |= self.lease.has_canceled(self._start, self._end)
        if not self.cancellation.interrupts and True in self.lease.interrupting[self._start : self._end]:
            self.cancellation.interrupts = True
            self._interrupt()
            if self._canceling:
                self._canceling.set_result(None)

    def _interrupt(self) -> None:
        if self.task and self._suspended and not self._interrupted:
            self._interrupted = self.task.cancel()

    def cancel(self) -> None:
        """Cancel the handler if it is asynchronous."""
        if self.task and self._suspended:
            self.task.cancel()


def error_text(error: BaseException) -> str:
    """Return an exception's type and message in a form that PostgreSQL can store."""
    if isinstance(error, BaseExceptionGroup):  # its own message says only how many errors it has
        return "; ".join(dict.fromkeys(map(error_text, leaves(error))))[:_MAX_ERROR_LENGTH]
    is_plain = isinstance(error, DeadLetter) and not isinstance(error, RecordedFailure)
    text = str(error) if is_plain else "".join(traceback.format_exception_only(error)).strip()
    return _storable(text[:_MAX_ERROR_LENGTH])


def stack_text(error: BaseException) -> str:
    """Return the traceback of an exception and its causes. If that is too long, each keeps its innermost frames."""
    for limit in (None, -30, -10, -3):
        parts = format_from_application(error, limit)
        text = "".join(part if len(part) <= _MAX_ERROR_LENGTH else part[:_MAX_ERROR_LENGTH] + "\n" for part in parts)
        if len(text) <= _MAX_STACK_LENGTH:
            break
    return _storable(text[-_MAX_STACK_LENGTH:])


def _storable(text: str) -> str:
    return re.sub("[\0\ud800-\udfff]", "\ufffd", text)
