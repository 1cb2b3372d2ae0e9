"""A handler's own job, and the reports of its progress."""

import asyncio
import contextlib
import contextvars
import functools
import logging
import weakref
from collections.abc import Callable, Iterator
from typing import Any

import httpx

from .._core import _http
from .._core._encoding import encode_json, encode_typed
from .._core._types import Message, RegentError
from .._core._waiting import Interrupter
from .._operations._output import leased_members
from ._base import WorkerBase
from ._lease import error_text

_INTERVAL = 0.25  # between the requests of one job
_TIMEOUT = 3
_FINAL_TRIES = 3  # the ack waits for them
_MAX_SIZE = 65536

_log = logging.getLogger("regent")

running_job: contextvars.ContextVar[weakref.ref[CurrentJob]] = contextvars.ContextVar("regent.job")
"""It is weak, because a context can outlive its call, and would keep the payload."""


class CurrentJob:
    """The job that a handler is working on; see current_job."""

    message: Message
    """Its message, which within(...).ack takes. For a batch handler, it is the first."""

    _has_warned = False
    # These belong to _tasks/_journal_run.py.
    _run: Any = None  # if its task has steps
    _misuse: Exception | None = None  # it has made a call that needs steps, but its task has none
    _emitters: dict[str, Any] | None = None  # by step; it belongs to _tasks/_emit.py

    def __init__(self, message: Message, store: _Store, link: Any = None):
        self.message, self._store, self._link = message, store, link  # the link leads to the journal in a test

    @property
    def reference(self) -> str:
        """Identifies the job, for the task's method job."""
        return self.message.reference

    @property
    def attempt(self) -> int:
        """1 at first, and rising with each retry."""
        return self.message.attempt

    @property
    def last_attempt(self) -> bool:
        """Whether the job has no retry left, or inside a step with its own retry_limit, whether that has none."""
        return self.message.last_attempt

    def set_progress(self, progress: object) -> None:
        """Report up to 64 KiB of JSON, which the job's status shows apart from its output.

        It does not block, so it can be called in a tight loop: the worker sends a few values a second, and the last one
        before the job ends. A value that cannot be stored is logged, and does not fail the job.
        """
        try:
            if len(text := encode_typed(progress)) > _MAX_SIZE:
                raise ValueError("it is larger than 64 KiB")
            self._store(text)
        except Exception as error:
            if not self._has_warned:
                self._has_warned = True
                id = self.message.info.transaction_id
                _log.warning("regent: progress cannot be stored (transaction_id=%r): %s", id, error_text(error))

    async def aset_progress(self, progress: object) -> None:
        """Do the same as set_progress, and let the event loop run, so that the value can be sent."""
        self.set_progress(progress)
        await asyncio.sleep(0)


_Store = Callable[[bytes], None]


def current_job() -> CurrentJob:
    """Return the job of the running handler. Outside a handler, raise RuntimeError."""
    if (reference := running_job.get(None)) is None or (job := reference()) is None:
        raise RuntimeError("current_job works only while a job is running; in a unit test, use regent.testing.capture")
    return job


@contextlib.contextmanager
def as_current_job(job: CurrentJob) -> Iterator[None]:
    """Run a job without a worker, as the helpers for tests do."""
    token = running_job.set(weakref.ref(job))
    try:
        yield
    finally:
        running_job.reset(token)


class ProgressSender:
    """Sends the latest progress of one call from the worker's event loop. Until there is any, it costs nothing."""

    latest: bytes | None = None
    _sent: bytes | None = None
    _noticed = False  # the event loop will look at latest again
    _sending: asyncio.Future[None] | None = None
    _final_failures = 0

    def __init__(self, worker: WorkerBase, message: Message):
        self._worker, self._info = worker, message.info

    @functools.cached_property
    def _ending(self) -> Interrupter:
        return Interrupter()

    def report(self, text: bytes) -> None:
        """Take a value in any thread."""
        self.latest = text
        if not self._noticed:
            self._noticed = True
            with contextlib.suppress(RuntimeError):  # the worker has ended
                self._worker.loop.call_soon_threadsafe(self._start)

    async def finish(self) -> None:
        """Return when the last value is sent. That needs the lease, so it must precede the ack."""
        self._ending.set()
        self._start()
        while self._sending:
            await asyncio.wait([self._sending])

    def _start(self) -> None:
        if self._sending:
            return
        self._noticed = False  # first, so that a value which arrives after the next line wakes the loop
        if self.latest is not self._sent and not self._worker.canceled.is_set():
            self._noticed, self._sending = True, self._worker.loop.create_future()
            self._worker.spawn(self._send(), self._after)

    def _after(self, _: None) -> None:
        sending, self._sending = self._sending, None
        self._start()
        if sending:
            sending.set_result(None)

    async def _send(self) -> None:
        text = self.latest or b"null"
        try:
            body = encode_json(leased_members(self._info))[:-1] + b',"progress":' + text + b"}"
            await self._worker.request("POST", "/api/v1/progress", json=body, timeout=_TIMEOUT)
            self._sent = text
        except Exception as error:
            may_pass = isinstance(error, RegentError | httpx.TransportError) and not _http.rejected(error)
            self._final_failures += self._ending.is_set() or self._worker.stopping.is_set()
            if not may_pass or self._final_failures >= _FINAL_TRIES:
                self._sent = text
                self._warn(error)
        await self._ending.sleep(_INTERVAL)

    def _warn(self, error: Exception) -> None:
        status = error.status if isinstance(error, RegentError) else None
        if status != 409:  # the lease has ended, which the ack reports
            _warn_once(self._worker.options.queue, repr(error))


@functools.lru_cache(maxsize=1000)
def _warn_once(queue: str, reason: str) -> None:
    _log.warning("regent: progress cannot be stored (queue=%r): %s", queue, reason)
