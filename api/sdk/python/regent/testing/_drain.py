"""Runs the consume loop until its group has nothing pending."""

import asyncio
import contextlib
import copy
import dataclasses
import threading
import time
from collections.abc import Callable, Coroutine, Iterator
from typing import Any, TypedDict, Unpack, cast, overload

from .. import AsyncRegent, Regent
from .._core._exchange import Exchange, run, run_async
from .._core._middleware import Delivery
from .._core._numbers import check_numbers
from .._core._outcome import RetryAfter
from .._core._reference import build_reference
from .._core._types import ErrorHook, Handler, Message
from .._operations import _jobs
from .._tasks._task import BaseTask
from ..rest.models.popped_message import PoppedMessage
from ._backlog import Backlog, read_backlog

_INTERVAL = 0.02  # how often the pending messages are counted, and how long a pop waits
_SHOWN = 10  # the number of partitions in a failure

BatchHandler = Callable[[list[Message]], object]


class DrainOptions(TypedDict, total=False):
    """give_up_after, and the options of consume except stop and wait."""

    give_up_after: float
    group: str | None
    start: str
    batch: int | None
    lease: float
    concurrency: int
    backoff: float
    grace: float
    on_error: ErrorHook | None
    timeout: float | None
    value_type: Any
    name: str | None
    conflation: bool
    release_abandoned: bool
    max_abandoned: int | None


@overload
def drain(client: Regent, queue: str, handle: Handler, **options: Unpack[DrainOptions]) -> int: ...
@overload
def drain(
    client: AsyncRegent, queue: str, handle: Handler, **options: Unpack[DrainOptions]
) -> Coroutine[Any, Any, int]: ...
@overload
def drain(client: Regent, queue: BaseTask[Any, Any], **options: Unpack[DrainOptions]) -> int: ...
@overload
def drain(
    client: AsyncRegent, queue: BaseTask[Any, Any], **options: Unpack[DrainOptions]
) -> Coroutine[Any, Any, int]: ...
def drain(
    client: Regent | AsyncRegent,
    queue: str | BaseTask[Any, Any],
    handle: Handler | None = None,
    **options: Unpack[DrainOptions],
) -> object:
    """Consume until the group has nothing pending, and return the number of messages that were handled successfully.

    This includes what the handler pushes to the same queue, but no timer that has not fired. With an AsyncRegent,
    await the result. A task takes the place of both queue and handle; its rollout and hooks do not apply.

    The first error of a handler is raised. If on_error is given, it receives the errors instead, and messages are
    retried without back-off and dead-lettered as usual. After give_up_after seconds, 30 by default, a TimeoutError
    says what is left.
    """
    if not isinstance(queue, BaseTask):
        return _Drain(client, queue, **options).start("consume", handle)
    if handle is not None:
        raise TypeError("drain takes either a task, or a queue and a handler")
    return _Drain(client, queue.name, **options).start_task(queue)


@overload
def drain_batch(client: Regent, queue: str, handle: BatchHandler, **options: Unpack[DrainOptions]) -> int: ...
@overload
def drain_batch(
    client: AsyncRegent, queue: str, handle: BatchHandler, **options: Unpack[DrainOptions]
) -> Coroutine[Any, Any, int]: ...
def drain_batch(
    client: Regent | AsyncRegent, queue: str, handle: BatchHandler, **options: Unpack[DrainOptions]
) -> object:
    """Do the same as drain with a handler for consume_batch."""
    return _Drain(client, queue, **options).start("consume_batch", handle)


class _Drain:
    """The loop runs in the caller's thread or task, as in the application. A second one decides when to stop."""

    def __init__(self, client: Regent | AsyncRegent, queue: str, *, give_up_after: float = 30, **options: Any):
        check_numbers(give_up_after=give_up_after, unlimited=True)
        if not (give_up_after or 0) > 0:
            raise ValueError("give_up_after must be more than 0")
        self._queue, self._limit, self._stop = queue, give_up_after, threading.Event()
        self._options: dict[str, Any] = {"backoff": 0, "grace": 1} | options
        self._options["on_error"] = options.get("on_error") or self._on_error
        self._group: str | None = options.get("group")
        self._client = copy.copy(client)
        self._client._middleware = dataclasses.replace(
            client._middleware, handler=(self._count, *client._middleware.handler)
        )
        # Handler threads only append to these lists, which needs no lock.
        self._started: list[None] = []
        self._ended: list[int] = []  # for each call, the number of messages that it has completed
        self._errors: list[BaseException] = []
        self._failed_jobs: list[str] = []  # the references of a task's jobs whose back-off must be ended

    def start(self, method: str, handle: object) -> object:
        def consume() -> Any:
            return getattr(self._client, method)(self._queue, handle, stop=self._stop, wait=_INTERVAL, **self._options)

        return self._run_async(consume) if isinstance(self._client, AsyncRegent) else self._run(consume)

    def start_task(self, task: BaseTask[Any, Any]) -> object:
        task, on_error = copy.copy(task), self._options["on_error"]
        task._settings, task._hooks = copy.copy(task._settings), {}
        task._settings.rollout = 0

        def note_failure(error: BaseException, m: PoppedMessage | None) -> object:
            if m and not isinstance(error, RetryAfter):
                self._failed_jobs.append(build_reference(task.name, m.partition, m.transaction_id, str(m.offset)))
            return on_error(error, m)

        del self._options["backoff"]
        self._options["on_error"] = note_failure
        self._group, worker = task._settings.group, self._client.worker()
        worker.add(task, wait=_INTERVAL, **self._options)

        def work() -> Any:
            return cast(Any, worker).run(stop=self._stop, no_signals=True)

        return self._run_async(work) if isinstance(self._client, AsyncRegent) else self._run(work)

    def _run(self, consume: Callable[[], None]) -> int:
        def watch() -> None:
            while not self._stop.wait(_INTERVAL):
                run(self._client, self._check())

        self._deadline = time.monotonic() + self._limit
        watcher = threading.Thread(target=watch, name="regent", daemon=True)
        watcher.start()
        try:
            consume()
        finally:
            self._stop.set()
        watcher.join()
        return self._result()

    async def _run_async(self, consume: Callable[[], Coroutine[Any, Any, None]]) -> int:
        async def watch() -> None:
            while not self._stop.is_set():
                await asyncio.sleep(_INTERVAL)
                await run_async(self._client, self._check())

        self._deadline = time.monotonic() + self._limit
        watcher = asyncio.create_task(watch())
        try:
            await consume()
        finally:
            watcher.cancel()
            await asyncio.wait([watcher])
        return self._result()

    def _result(self) -> int:
        if self._errors:
            raise self._errors[0]
        return sum(self._ended)

    @contextlib.contextmanager
    def _count(self, delivery: Delivery) -> Iterator[None]:
        self._started.append(None)
        completed = 0
        try:
            yield
            completed = len(delivery.messages)
        finally:
            self._ended.append(completed)

    def _on_error(self, error: BaseException, message: PoppedMessage | None) -> None:
        if message is not None:
            self._fail(error)

    def _fail(self, error: BaseException) -> None:
        self._errors.append(error)
        self._stop.set()

    def _check(self) -> Exchange[None]:
        ended, group = len(self._ended), self._group or "__QUEUE_MODE__"
        try:
            for reference in self._failed_jobs.copy():
                # The failure may not have been acknowledged yet, or only between the retry and its status.
                job = yield from _jobs.retry(reference, group=group)
                if job.state != "running" and job.run_at is None:
                    self._failed_jobs.remove(reference)
            backlog = yield from read_backlog(self._queue, group)
        except Exception as error:
            return self._fail(error)
        # A handler that has committed its own ack is no longer pending, but can still push or fail.
        running = len(self._started) - ended
        if not backlog.partitions and not backlog.arrivals and not running:
            self._stop.set()
        elif time.monotonic() >= self._deadline:
            self._fail(TimeoutError(self._describe(backlog, running)))

    def _describe(self, backlog: Backlog, running: int) -> str:
        left = backlog.partitions
        pending = backlog.arrivals + sum(p["pending"] for p in left)
        lines = [
            f"queue {self._queue!r} is not drained after {self._limit:g} s "
            f"(handled: {sum(self._ended)}, pending: {pending}, running handlers: {running})",
            *(
                f"  partition {p['partition']!r}: {p['pending']} pending, {p['processing']} leased"
                for p in left[:_SHOWN]
            ),
        ]
        if len(left) > _SHOWN:
            lines.append(f"  and {len(left) - _SHOWN} more partitions")
        return "\n".join(lines)
