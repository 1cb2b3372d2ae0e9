"""The jobs of a worker share the requests that store their emitted values.

The Go client's task_emit_sender.go has the rules. The requests are made by a thread that exists while there are values.
"""

import collections
import contextvars
import itertools
import math
import os
import threading
import time
from concurrent.futures import Future
from dataclasses import dataclass, field
from typing import Any

import httpx

from .._core import _http
from .._core._encoding import encode_json
from .._core._event_loops import running_loop
from .._core._exchange import Request
from .._core._types import LeaseLost, RegentError
from .._operations._emitted import emitting_jobs
from ._journal_link import Link, Work, new_future

MAX_VALUE = 1 << 20
_MAX_BYTES, _MAX_BATCH_VALUES, _MAX_BATCHES = 16 << 20, 1000, 64  # the server's other limits
_BATCH_BYTES, _REQUEST_BYTES = 256 << 10, 1 << 20  # a batch and a request are full with these
_INTERVAL = 0.04
_PATIENCE = 30  # for each batch of an emitter that is closed or being flushed
_RETRY_PAUSE = 0.2  # after a request whose attempts have all failed
_IDLE_TIME = 1  # after which the thread ends
_UNSTORED = "the emitted values cannot be stored"

_changed = threading.Condition()
"""Guards all emitters and senders."""
_senders: dict[object, _Sender] = {}
_runs = itertools.count(1)


@dataclass
class _Batch:
    number: int
    values: bytearray = field(default_factory=bytearray)  # separated by commas
    count: int = 0
    is_sent: bool = False

    def is_open(self) -> bool:
        return not self.is_sent and self.count < _MAX_BATCH_VALUES and len(self.values) < _BATCH_BYTES


class Emitter:
    """Collects the values of one run of a step, or of a function without steps. Until it has begun, it costs little."""

    has_begun = is_closed = False
    _is_dropped = False  # the server takes no further values
    _failure: Exception | None = None  # why some are missing
    _flushed: Future[None] | None = None  # ends when no batch is left
    _give_up_at = math.inf
    _bytes = 0

    def __init__(self, step: str):
        self.step, self.process_id = step, os.getpid()

    def begin(self, link: Link, lease: dict[str, Any]) -> None:
        """Precede the first value. From now on, the values of earlier runs are retracted."""
        with _changed:
            if self.has_begun or self.is_closed:
                return
            self.link, self._place, self.has_begun = link, (lease["leaseId"], lease["offset"]), True
            self._head = encode_json(lease | {"step": self.step, "run": next(_runs)})[:-1]
            self._batches, self._numbers = collections.deque[_Batch](), itertools.count()
            self._open_batch()
            if not self.step:
                emitting_jobs[self._place] = self

    def add(self, text: bytes) -> None:
        with _changed:
            if self.is_closed:
                raise RuntimeError("a value cannot be emitted after its step or function has ended")
            # The value that has exceeded the limit is sent, so that the server reports the loss.
            if not self._is_dropped and self._bytes <= _MAX_BYTES:
                batch = self._open_batch()
                batch.values += b"," + text if batch.count else text
                batch.count, self._bytes = batch.count + 1, self._bytes + len(text)

    def _open_batch(self) -> _Batch:
        if not self._batches and self.link.worker is not None:
            _Sender.enqueue(self)
        if not (self._batches and self._batches[-1].is_open()):
            self._batches.append(_Batch(next(self._numbers)))
        return self._batches[-1]

    def close(self) -> bool:
        """Refuse further values, and report whether it must be flushed."""
        with _changed:  # another thread may be in begin
            self.is_closed, self._give_up_at = True, time.monotonic() + _PATIENCE
        if self.has_begun and emitting_jobs.get(self._place) is self:
            del emitting_jobs[self._place]
        return self.has_begun

    def would_block(self) -> bool:
        """Report whether flush would block the event loop that the requests need."""
        return self.link.loop is not None and self.link.loop is running_loop()

    def flush(self) -> None:
        """Return when the values are stored, or raise an error."""
        if self.would_block():
            raise RuntimeError("an async function that emits values must acknowledge its job with an async call")
        self.link.drive(self._flush())

    async def flush_async(self) -> None:
        await self.link.drive_async(self._flush())

    def _flush(self) -> Work[None]:
        while self._batches and self.link.worker is None:  # a helper for tests, whose link needs the caller's thread
            self.apply((yield _request([self.encode_first()]))["results"][0])
        with _changed:
            if self._batches and not self._flushed:
                self._flushed, self._give_up_at = new_future(), time.monotonic() + _PATIENCE
                _changed.notify_all()
            flushed = self._flushed
        if flushed:
            yield flushed
        if self._failure:
            raise self._failure

    # The sender holds the lock while it calls the remaining methods.

    def encode_first(self) -> bytes:
        batch = self._batches[0]
        batch.is_sent = True
        return b'%b,"batch":%d,"values":[%b]}' % (self._head, batch.number, bytes(batch.values))

    def is_urgent(self) -> bool:
        return bool(self._flushed) or (len(self._batches) > 1 and not self._batches[0].is_sent)

    def has_batches(self) -> bool:
        return bool(self._batches)

    def apply(self, result: dict[str, Any]) -> None:
        """Follow a request with the first batch."""
        match result["status"]:
            case "stored":
                self._batches.popleft()
                self._give_up_at = time.monotonic() + _PATIENCE
            case "busy" if self._is_late():
                self._drop(TimeoutError(f"{_UNSTORED}: the server has not taken them in time"))
            case "busy":
                pass
            case "dropped":
                self._drop(None)
            case "lease_lost":  # without steps, the ack reports that, unless the function has made its own
                self._drop(LeaseLost(f"{_UNSTORED}: the lease is lost") if self.step else None)
            case _:
                self._drop(RuntimeError(f"{_UNSTORED}: {result.get('error')}"))
        self._end_flush()

    def fail(self, error: Exception) -> None:
        """Follow a request that has failed in all its attempts. After a transient error, it is repeated for a while."""
        if not _may_pass(error) or self._is_late() or self.link.is_aborted():
            failure = RuntimeError(f"{_UNSTORED}: {error}")
            failure.__cause__ = error
            self._drop(failure)
            self._end_flush()

    def _is_late(self) -> bool:
        return bool(self._flushed or self.is_closed) and time.monotonic() > self._give_up_at

    def _drop(self, failure: Exception | None) -> None:
        self._batches.clear()
        self._is_dropped, self._failure = True, failure

    def _end_flush(self) -> None:
        if self._flushed and not self._batches:
            flushed, self._flushed = self._flushed, None
            flushed.set_result(None)


def _may_pass(error: Exception) -> bool:
    return isinstance(error, RegentError | httpx.TransportError) and _http.transient(error)


def _request(batches: list[bytes]) -> Request:
    return Request("/api/v1/emitted", b'{"batches":[%b]}' % b",".join(batches))


class _Sender:
    """Belongs to one worker, and ends when that has had no values for a while."""

    def __init__(self, link: Link):
        self._link = link
        self._queue = collections.deque[Emitter]()  # those that have a batch and are not in the current request

    @classmethod
    def enqueue(cls, emitter: Emitter) -> None:
        if not (sender := _senders.get(emitter.link.worker)):
            sender = cls(emitter.link)
            # The context of the job that happens to be first must not outlive it.
            threading.Thread(target=sender._run, name="regent-emit", daemon=True, context=contextvars.Context()).start()
            _senders[emitter.link.worker] = sender
        if not sender._queue:
            _changed.notify_all()
        sender._queue.append(emitter)

    def _run(self) -> None:
        next_at = 0.0
        while taken := self._take(next_at):
            next_at = time.monotonic() + (_INTERVAL if len(taken) < _MAX_BATCHES else 0)
            self._send(taken)

    def _send(self, batches: dict[Emitter, bytes]) -> None:
        try:
            results = self._link.send(_request(list(batches.values())))["results"]
            outcomes = dict(zip(batches, results, strict=True))
        except Exception as error:
            if _may_pass(error):
                self._finish(dict.fromkeys(batches, error))
                time.sleep(_RETRY_PAUSE)
            elif len(batches) == 1:
                self._finish(dict.fromkeys(batches, error))
            else:
                for emitter, batch in batches.items():
                    self._send({emitter: batch})
        else:
            self._finish(outcomes)

    def _take(self, next_at: float) -> dict[Emitter, bytes]:
        """Wait until the next request is due, and return its batches. If there are none, the sender has ended."""
        taken, size = dict[Emitter, bytes](), 0
        with _changed:
            if not _changed.wait_for(lambda: self._queue, _IDLE_TIME):
                del _senders[self._link.worker]
                return taken
            _changed.wait_for(lambda: any(each.is_urgent() for each in self._queue), next_at - time.monotonic())
            while self._queue and len(taken) < _MAX_BATCHES and size < _REQUEST_BYTES:
                emitter = self._queue.popleft()
                taken[emitter] = emitter.encode_first()
                size += len(taken[emitter])
        return taken

    def _finish(self, outcomes: dict[Emitter, Any]) -> None:
        with _changed:
            for emitter, outcome in outcomes.items():
                if isinstance(outcome, Exception):
                    emitter.fail(outcome)
                else:
                    emitter.apply(outcome)
                if emitter.has_batches():
                    self._queue.append(emitter)
