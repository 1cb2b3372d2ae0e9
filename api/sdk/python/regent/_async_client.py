"""The asyncio client."""

import asyncio
import os
from collections.abc import Callable, Sequence
from typing import Any, Literal, Self, Unpack, overload

from . import _transaction
from ._core import _exchange, _http
from ._core._middleware import HandlerMiddleware, Middleware, PushMiddleware
from ._core._reference import require_reference
from ._core._types import ErrorHook, Handler, Item, Message
from ._embedding._embed import URL, ChildTransport, ClientOptions
from ._operations import _output, _shared_push
from ._operations._emitted import flush_emitted_async
from ._operations._kv import AsyncKV
from ._operations._periodic import AsyncSchedules
from ._operations._queues import AsyncQueue
from ._operations._timers import AsyncTimers
from ._registry import AsyncWorker, add_all
from ._sql._within import AsyncDatabaseTransaction
from ._stream_loop import AsyncStream
from ._tasks._decorators import AsyncArgumentTaskDecorator, AsyncTaskDecorator
from ._tasks._emit import emit
from ._tasks._filter import JobFilter
from ._tasks._job import AsyncJobHandle
from ._tasks._journal_mailbox import aclose_mailbox, areceive, close_mailbox, receive
from ._tasks._journal_patch import apatched, patched
from ._tasks._journal_step import astep, step, step_key
from ._tasks._journal_wait import asleep, await_for_signal, sleep, wait_for_signal
from ._tasks._kinds import AsyncArgumentTask, AsyncTask
from ._tasks._options import TaskOptions
from ._tasks._query import AsyncJobs, Scope
from ._tasks._task import BaseTask, define
from ._transaction import Transaction
from ._transport import _clients
from ._transport._requests import Requests
from ._worker._calls import Calls
from ._worker._current_job import current_job
from ._worker._options import ConsumeOptions, Options, WorkOptions
from ._worker._worker import Worker, canceled, job_canceled
from .rest.models.push_result import PushResult
from .rest.models.transaction_result import TransactionResult
from .rest.types import Unset


class AsyncRegent:
    """Calls one Regent server from asyncio code. Use it in "async with", or call aclose.

    tries limits the attempts at a request that fails with a transient error. By default push makes 8
    and consume has no limit. timeout, in seconds, must be longer than the wait of consume.
    """

    def __init__(
        self,
        url: str,
        token: str | None = None,
        tries: int | None = None,
        timeout: float = 90,
        *,
        push_middleware: Sequence[PushMiddleware] = (),
        handler_middleware: Sequence[HandlerMiddleware] = (),
    ):
        self.rest = _clients.new_client(url, token, timeout)
        self.rest.set_async_httpx_client(_clients.AsyncClient(**_clients.settings(url, token, timeout)))
        self.rest.get_async_httpx_client().event_hooks = {"response": [_http.raise_for_error_page_async]}
        self._tries = _http.attempt_limit(tries)
        self._checks = _exchange.Checks()
        self._middleware = Middleware(tuple(push_middleware), tuple(handler_middleware))
        self._tasks: dict[str, BaseTask[Any, Any]] = {}

    @classmethod
    async def start(
        cls,
        dsn: str | Callable[[], str],
        *,
        migrate: bool = False,
        pool_size: int | None = None,
        program: str | os.PathLike[str] | None = None,
        **options: Unpack[ClientOptions],
    ) -> Self:
        """Do the same as Regent.start without blocking the event loop."""
        transport, client = ChildTransport(dsn, migrate, pool_size, program), cls(URL, **options)
        transport.attach(client.rest)
        await transport.start_async()
        return client

    @classmethod
    def embed(
        cls,
        dsn: str | Callable[[], str],
        *,
        migrate: bool = False,
        pool_size: int | None = None,
        program: str | os.PathLike[str] | None = None,
        **options: Unpack[ClientOptions],
    ) -> Self:
        """Do the same as Regent.embed. It needs no event loop, so it can be called at import."""
        client = cls(URL, **options)
        ChildTransport(dsn, migrate, pool_size, program).attach(client.rest)
        return client

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.aclose()

    async def aclose(self) -> None:
        """Close the connections, and stop the server if this client has started it."""
        await _shared_push.aclose(self.rest.get_async_httpx_client())

    async def push(self, queue: str, *items: Item) -> list[PushResult]:
        """Store messages in one queue, in order. Return when they are committed or spooled by the server."""
        return await _exchange.run_async(self, _shared_push.push(self, queue, *items))

    async def consume(
        self,
        queue: str,
        handle: Handler,
        *,
        group: str | None = None,
        batch: int | None = None,
        wait: float = 20,
        lease: float = 60,
        start: str = "all",
        stop: asyncio.Event | None = None,
        concurrency: int = 1,
        backoff: float | None = None,
        grace: float = 20,
        on_error: ErrorHook | None = None,
        timeout: float | None = None,
        value_type: Any = None,
        name: str | None = None,
        release_abandoned: bool = False,
        max_abandoned: int | None = None,
        conflation: bool = False,
    ) -> None:
        """Call handle for each message of a queue until stop is set. An ordered queue keeps each partition in order.

        Returning acknowledges the message. An exception is a failed attempt: the message is redelivered
        12 times unless the queue sets its own retries. Delivery is at least once. All times are in seconds.

        Each call has a task of its own and a copy of the current context, and Django's connections are treated as in a
        request. An error such as SystemExit is a failed attempt and is also raised here, without a grace period. If it
        comes from Ctrl-C or a signal handler, no failure is counted.

        Args:
            queue: The queue's name.
            handle: The handler. It must not block the event loop, which also renews the leases.
            group: The consumer group, or None for queue mode.
            batch: The maximum number of messages that a pop takes from one partition. By default it takes up to 100,
                and a partition gives way to the others after half a second. If set, each batch runs to its end.
            wait: How long one pop waits for messages.
            lease: How long a batch stays reserved if the process dies.
            start: Where a new group starts: "all" or "earliest", or else "new" or "latest".
            stop: Stops the loop. Canceling the task does so too, without a grace period.
            concurrency: The number of handlers that run at once, in an ordered queue each for another partition.
            backoff: The delay after a message's first failure. Each further delay is four times as
                long, up to 64 times this. The queue's retryBackoffMs, if set, takes precedence. By default
                the delay is that of a task, which doubles from 5 seconds.
            grace: How long running handlers may continue after a stop before they are canceled.
            on_error: Receives the errors that the loop recovers from, as the logger "regent" does.
            timeout: Cancels a handler after this time. Once it has been told, its attempt fails however it ends.
                A plain handler must check regent.canceled(); if that was never true and it returns, it has succeeded.
                One that is still running grace later is abandoned: its attempt fails, another partition gets its
                slot, and its own waits until it returns.
            value_type: The type of the payloads, by default the T of a handler that takes a Message[T]. A payload
                that does not match is dead-lettered.
            name: What operators see as the holder of the leases, by default REGENT_WORKER_NAME or host:pid.
            release_abandoned: Makes the attempt of an abandoned handler fail at once. Its partition then goes on,
                and is no longer in order if that handler ever continues.
            max_abandoned: The number of abandoned handlers that are still running at which consume stops, by default
                concurrency + 10.
            conflation: Delivers only the newest message of each partition, whose success also completes the earlier
                ones. It needs a group that is new or already conflates, and cannot be combined with release_abandoned.

        Raises:
            HandlersAbandoned: consume has stopped while abandoned handlers are running. End the process.
        """
        options = Options(
            queue=queue, handle=handle, group=group, batch=batch, wait=wait, lease=lease, start=start, stop=stop,
            concurrency=concurrency, backoff=backoff, grace=grace, on_error=on_error, tries=self._tries,
            timeout=timeout, value_type=value_type, middleware=self._middleware.handler, name=name,
            release_abandoned=release_abandoned, max_abandoned=max_abandoned, conflation=conflation,
        )  # fmt: skip
        await Worker(options, Requests(self.rest.get_async_httpx_client()), Calls(options)).run()

    async def consume_batch(
        self, queue: str, handle: Callable[[list[Message]], object], **options: Unpack[ConsumeOptions]
    ) -> None:
        """Do the same as consume with a handler that receives up to batch messages of one partition at once.

        If it fails, it is called again for each of the messages alone, so that only the responsible one counts a
        failure. A batch that is redelivered is also handled one message at a time. RetryAfter and Postpone apply to
        the first message.
        """
        middleware = self._middleware.handler
        settings = Options(queue=queue, handle=handle, tries=self._tries, middleware=middleware, **options)
        calls = Calls(settings, batches=True)
        await Worker(settings, Requests(self.rest.get_async_httpx_client()), calls).run()

    @overload
    def task(
        self, name: str, *, arguments: Literal[False] = False, **options: Unpack[TaskOptions]
    ) -> AsyncTaskDecorator: ...
    @overload
    def task(
        self, name: str, *, arguments: Literal[True], **options: Unpack[TaskOptions]
    ) -> AsyncArgumentTaskDecorator: ...
    def task(self, name: str, *, arguments: bool = False, **options: Unpack[TaskOptions]) -> Any:
        """Do the same as Regent.task. The function runs on the event loop if it is async, and otherwise in a thread."""
        return define((AsyncTask, AsyncArgumentTask), self, self._tasks, name, arguments, options)

    def job(self, reference: str | Unset, *, group: str | None = None) -> AsyncJobHandle[Any]:
        """Do the same as Regent.job."""
        reference = require_reference(reference)
        return AsyncJobHandle(Scope(self, self._tasks).owner(reference, group), reference)

    def jobs(self, **filter: Unpack[JobFilter]) -> AsyncJobs[Any, Any]:
        """Do the same as Regent.jobs."""
        return AsyncJobs(Scope(self, self._tasks), filter)

    async def work(
        self,
        *,
        stop: asyncio.Event | None = None,
        no_signals: bool = False,
        max_running: float | None = None,
        **options: Unpack[WorkOptions],
    ) -> None:
        """Run all tasks of this client, as AsyncWorker.run does. The options, such as grace, apply to each of them."""
        worker = add_all(self.worker(), self._tasks, options)
        await worker.run(stop=stop, no_signals=no_signals, max_running=max_running)

    def worker(self) -> AsyncWorker:
        """Return a worker for several queues. Register handlers and schedules with it, and then await its run."""
        return AsyncWorker(self)

    def within(self, handle: object) -> AsyncDatabaseTransaction:
        """Return operations that run in the application's transaction on Regent's database, without HTTP requests.

        handle is a SQLAlchemy AsyncSession, async_scoped_session or AsyncConnection, an asyncpg connection, or an
        AsyncConnection or AsyncCursor of psycopg. Anything else raises TypeError. An operation raises ValueError if it
        would commit on its own. Other errors are the library's and are not retried.
        """
        return AsyncDatabaseTransaction(self, handle)

    def queue(self, name: str) -> AsyncQueue:
        """Return the administration of one queue and its groups. It makes no request."""
        return AsyncQueue(self, name)

    def kv(self, namespace: str) -> AsyncKV:
        """Return one namespace of the key-value store."""
        return AsyncKV(self, namespace)

    def timers(self, queue: str) -> AsyncTimers:
        """Return the timers of one queue."""
        return AsyncTimers(self, queue)

    def schedules(self, queue: str) -> AsyncSchedules:
        """Return the periodic schedules of one queue."""
        return AsyncSchedules(self, queue)

    def stream(
        self, name: str, source: str, *, version: str = "1", reset: bool = False, state_ttl: int | None = None
    ) -> AsyncStream:
        """Return a stream query that consumes source from its start. It is registered on its first use.

        Change version when the format of the state changes; reset then deletes the old state instead of failing.
        state_ttl deletes keys that are not written for that many seconds, and 0 keeps them.
        """
        return AsyncStream(self, name, source, version, reset, state_ttl)

    canceled = staticmethod(canceled)
    job_canceled = staticmethod(job_canceled)
    current_job = staticmethod(current_job)
    step = _exchange.static(step)
    astep = _exchange.static(astep)
    step_key = staticmethod(step_key)
    sleep = staticmethod(sleep)
    asleep = staticmethod(asleep)
    wait_for_signal = _exchange.static(wait_for_signal)
    await_for_signal = _exchange.static(await_for_signal)
    patched = staticmethod(patched)
    apatched = staticmethod(apatched)
    receive = _exchange.static(receive)
    areceive = _exchange.static(areceive)
    close_mailbox = _exchange.static(close_mailbox)
    aclose_mailbox = _exchange.static(aclose_mailbox)
    emit = staticmethod(emit)

    async def commit(self, transaction: Transaction) -> list[TransactionResult]:
        """Commit all operations, or raise RolledBack. Results are ordered: pushes and acks, then keys, then timers."""
        await flush_emitted_async(*transaction._acked)
        return await _exchange.run_async(self, _transaction.commit(self, transaction))

    set_output = _exchange.awaitable(_output.set_output)
