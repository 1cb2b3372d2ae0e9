"""The way from a running job to its journal."""

import abc
import asyncio
import itertools
import json
import logging
import time
from collections.abc import Awaitable, Generator
from concurrent.futures import Future
from typing import Any, cast

import httpx

from .._core import _http
from .._core._exchange import Exchange, Request, drive, drive_async
from .._core._items import Encoded
from .._core._outcome import Delayed
from .._core._types import Message, RegentError
from .._worker._call import CallingWorker
from .._worker._holds import HOLD_FAILED, HOLDS_PATH, hold_members, holds_in
from .._worker._own_ack import note_cancellation
from .._worker._task_failure import refusal_delay_ms, refusal_members
from . import _definition
from ._enqueue import NewJob
from ._journal_calls import as_call

_log = logging.getLogger("regent")

type Work[T] = Generator[Request | Future[Any] | float, Any, T]
"""Yields requests, and futures or seconds to wait for, so that one definition serves plain and async functions."""


def new_future() -> Future[None]:
    future = Future[None]()
    future.set_running_or_notify_cancel()  # so that a task that waits for it cannot cancel it
    return future


class Link(abc.ABC):
    """Answers the requests of one run. The helpers for tests have their own, which need no server."""

    loop: asyncio.AbstractEventLoop | None = None
    """An event loop that must keep running while a request is made."""

    worker: object = None
    """The worker whose connections it uses, from any thread. The links for tests have none."""

    is_in_database = True
    """The application's transaction can record a step."""

    @abc.abstractmethod
    def send(self, request: Request) -> Any:
        """Return the decoded response, or raise RegentError."""

    @abc.abstractmethod
    async def send_async(self, request: Request) -> Any: ...

    def drive[T](self, work: Work[T]) -> T:
        def answer(each: Request | Future[Any] | float) -> object:
            if isinstance(each, Request):
                return self.send(each)
            if isinstance(each, Future):
                return each.result()
            time.sleep(each)
            return None

        return drive(work, answer)

    async def drive_async[T](self, work: Work[T]) -> T:
        def answer(each: Request | Future[Any] | float) -> Awaitable[object]:
            if isinstance(each, Request):
                return self.send_async(each)
            return asyncio.wrap_future(each) if isinstance(each, Future) else asyncio.sleep(each)

        return await drive_async(work, answer)

    def spawn(self, task: Any, jobs: list[NewJob], body: Encoded) -> Exchange[Any]:
        """Store a chunk of children. body has the jobs as the push middleware has left them."""
        yield from _definition.ensure(task.client, task.name, task._definition)
        return (yield Request("/api/v1/journal/spawn", body))

    def is_stopping(self) -> bool:
        return False

    def is_aborted(self) -> bool:
        """Report whether the worker's grace period is over."""
        return False

    def note_cancellation(self, message: Message) -> None:  # noqa: B027 - only a worker needs to know
        """Report that the job has been canceled."""

    def refuse(self, message: Message, error: Exception) -> Future[int] | None:
        """Ask for how many milliseconds a job that this code does not understand waits for a newer worker."""
        return None

    def set_holds(self, message: Message, error: BaseException) -> Generator[Request | Future[None], Any]:
        """Set the holds that an error asks for. If that fails, the job's own delay still applies."""
        for request in holds_in(error):
            message._step_holds += (request,)
            yield from self._set_hold(message, request)

    def set_final_holds(self, message: Message, error: BaseException) -> None:
        """Do the same for the error of a whole attempt, in the helpers for tests. A worker does that itself."""
        for request in holds_in(error, message._step_holds):
            drive(cast("Exchange[None]", self._set_hold(message, request)), self.send)

    def _set_hold(self, message: Message, request: Delayed) -> Generator[Request | Future[None], Any]:
        try:
            yield Request(HOLDS_PATH, hold_members(message.info, request))
        except RegentError as error:
            _log.warning("regent: %s (task=%r): %s", HOLD_FAILED, message.queue, error)


def items_of(body: Encoded) -> list[str]:
    """Return for each job of a spawn's request the text by which a later run recognizes it, as a server would."""
    items = body.get("items") or [job.get("transactionId") or [job["payload"]] for job in body["jobs"]]
    return [json.dumps(item, sort_keys=True) for item in items]


def is_undecryptable(error: Exception) -> bool:
    """Report whether the server lacks the key of a value in the journal. The job then waits for one that has it."""
    return isinstance(error, RegentError) and error.code == "undecryptable"


class WorkerLink(Link):
    """Uses the worker's connections, which lead to the server of the lease."""

    def __init__(self, worker: CallingWorker):
        self._worker, self.worker, self.loop = worker, worker, worker.loop

    def send(self, request: Request) -> Any:
        worker = self._worker
        if not worker.may_block():
            return asyncio.run_coroutine_threadsafe(self._send(request), worker.loop).result()
        call = as_call(request)
        for attempt in itertools.count(1):
            try:
                if call:
                    return call.attempt(worker, attempt)
                return _decode(worker.request_blocking(**_arguments(request)))
            except (RegentError, httpx.TransportError) as error:
                if not asyncio.run_coroutine_threadsafe(self._await_retry(attempt, error), worker.loop).result():
                    raise

    async def send_async(self, request: Request) -> Any:
        if asyncio.get_running_loop() is self.loop:
            return await self._send(request)
        return await asyncio.wrap_future(asyncio.run_coroutine_threadsafe(self._send(request), self._worker.loop))

    async def _send(self, request: Request) -> Any:
        call = as_call(request)
        for attempt in itertools.count(1):
            try:
                if call:
                    return await call.attempt_async(self._worker, attempt)
                return _decode(await self._worker.request(**_arguments(request)))
            except (RegentError, httpx.TransportError) as error:
                if not await self._await_retry(attempt, error):
                    raise

    async def _await_retry(self, attempt: int, error: RegentError | httpx.TransportError) -> bool:
        """Wait until a failed attempt may be repeated, or return False if it may not."""
        worker = self._worker
        may_repeat = _http.transient(error) and attempt < (worker.options.tries or _http.PUSH_TRIES)
        may_repeat = may_repeat and not is_undecryptable(error)
        return may_repeat and await worker.canceled.sleep(_http.retry_delay(attempt, error))

    def is_stopping(self) -> bool:
        return self._worker.is_stopping()

    def is_aborted(self) -> bool:
        return self._worker.canceled.is_set()

    def note_cancellation(self, message: Message) -> None:
        note_cancellation(message.info)

    def refuse(self, message: Message, error: Exception) -> Future[int] | None:
        worker = self._worker
        if not (rollout := worker.options.rollout):
            return None
        delay_ms = refusal_delay_ms(worker.request, refusal_members(message.info, error, rollout))
        return asyncio.run_coroutine_threadsafe(delay_ms, worker.loop)

    def _set_hold(self, message: Message, request: Delayed) -> Generator[Request | Future[None], Any]:
        worker = self._worker
        yield asyncio.run_coroutine_threadsafe(worker.controls.own_holds.set(message.info, request), worker.loop)


def _arguments(request: Request) -> dict[str, Any]:
    method = request.method or ("GET" if request.body is None else "POST")
    return {"method": method, "path": request.path, "params": request.params, "json": request.body}


def _decode(response: httpx.Response) -> Any:
    return json.loads(response.content) if response.content else None
