"""The Python client of Regent.

Everything in regent.rest is generated from the OpenAPI document and has every
route. This module adds what one writes around it: a consume loop that renews its
leases, batching, retries, and a stop that gives back what was not worked on.
"""

import os
import threading
from collections.abc import Callable, Sequence
from typing import Any, Literal, Self, Unpack, overload

from . import _stored_names, _transaction
from ._core import _http, _exchange
from ._transport import _clients
from ._operations import _output, _shared_push
from ._worker._abandon import HandlersAbandoned
from ._async_client import AsyncRegent
from ._batcher import Batcher
from ._operations._bytes import encode_bytes, key_bytes, value_bytes
from ._core._http import check
from ._core._reference import require_reference
from ._worker._calls import Calls
from ._embedding._console import console_asgi, console_wsgi
from ._worker._current_job import CurrentJob, current_job
from ._embedding._embed import URL, ChildTransport, ClientOptions
from ._operations._jobs import JobStatus, job_reference
from ._operations._kv import KV, AsyncKV, Entry, WriteResult
from ._core._middleware import Delivery, HandlerMiddleware, Middleware, Outgoing, PushMiddleware
from ._worker._options import ConsumeOptions, Options, WorkOptions
from ._core._outcome import HandlerTimeout, JobCanceled, Postpone, RetryAfter
from ._operations._periodic import AsyncSchedules, Schedules
from ._operations._queues import AsyncGroup, AsyncQueue, Group, Queue
from ._registry import AsyncWorker, Worker, add_all
from ._sql._statements import Pushed, Scheduled
from ._stream_loop import AsyncStream, Stream
from ._streams import Cycle
from ._supervisor._supervisor import StopForced
from ._tasks._task import BaseTask, PreparedJob, define
from ._tasks._decorators import ArgumentTaskDecorator, TaskDecorator
from ._worker._task_failure import Cancellation, Failure
from ._tasks._job import AsyncJobHandle, JobFailed, JobHandle, NoOutput
from ._core._journal_errors import ChildFailed, ChildTimeout, SignalTimeout, StepFailed, Suspended
from ._operations._journal import JournalEntry
from ._tasks._children import AsyncChild, AsyncChildren, Child, ChildOutcome, Children
from ._operations._emitted import EmittedItem, flush_emitted
from ._tasks._emit import emit
from ._tasks._journal_mailbox import aclose_mailbox, areceive, close_mailbox, receive
from ._tasks._journal_patch import apatched, patched
from ._tasks._journal_step import astep, step, step_key
from ._tasks._journal_wait import asleep, await_for_signal, sleep, wait_for_signal
from ._tasks._kinds import ArgumentTask, AsyncArgumentTask, AsyncTask, Task
from ._tasks._filter import JobFilter
from ._tasks._listed_job import AsyncListedJob, ListedJob
from ._tasks._options import TaskOptions
from ._tasks._query import AsyncJobs, JobChanges, JobCounts, JobPage, Jobs, Scope
from ._worker._threads import BlockingWorker
from ._operations._timers import AsyncTimers, Timers
from ._transaction import Transaction
from ._core._types import DeadLetter, ErrorHook, Handler, Item, LeaseLost, Message, Priority, RegentError, RolledBack
from ._sql._within import AsyncDatabaseTransaction, DatabaseTransaction, within, within_async
from ._worker._worker import canceled, job_canceled
from .rest.models.configure_options import ConfigureOptions
from .rest.models.popped_message import PoppedMessage
from .rest.models.push_result import PushResult
from .rest.models.transaction_result import TransactionResult
from .rest.types import Unset

__all__ = [
    "AsyncRegent", "Batcher", "DeadLetter", "Item", "LeaseLost", "Message", "PoppedMessage", "Pushed", "Regent",
    "RegentError", "canceled", "check",
    "KV", "AsyncKV", "Entry", "WriteResult", "Timers", "AsyncTimers", "Stream", "AsyncStream", "Cycle", "Transaction",
    "RolledBack", "Schedules", "AsyncSchedules",
    "Queue", "AsyncQueue", "Group", "AsyncGroup", "ConfigureOptions", "Delivery", "Outgoing", "HandlerTimeout",
    "Postpone", "RetryAfter", "DatabaseTransaction", "AsyncDatabaseTransaction", "Scheduled", "HandlersAbandoned",
    "Worker", "AsyncWorker", "StopForced", "encode_bytes", "key_bytes", "value_bytes", "JobCanceled", "job_canceled",
    "Priority", "job_reference", "within", "within_async",
    "Task", "AsyncTask", "JobHandle", "AsyncJobHandle", "JobStatus", "JobFailed", "console_asgi", "console_wsgi",
    "Failure", "NoOutput", "ArgumentTask", "AsyncArgumentTask", "PreparedJob", "CurrentJob", "current_job",
    "Cancellation", "Jobs", "AsyncJobs", "ListedJob", "AsyncListedJob", "JobCounts", "JobChanges", "JobPage",
    "step", "astep", "step_key", "sleep", "asleep", "wait_for_signal", "await_for_signal", "Suspended", "StepFailed",
    "SignalTimeout", "ChildFailed", "ChildTimeout", "Child", "Children", "AsyncChild", "AsyncChildren", "ChildOutcome",
    "JournalEntry", "patched", "apatched", "receive", "areceive", "close_mailbox", "aclose_mailbox",
    "emit", "EmittedItem",
]


class Regent:
    """Calls one Regent server; safe for use by many threads.

    tries bounds how often a call that fails for a reason that may pass is made.
    By default push makes 8 attempts and consume has no limit.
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
        self.rest.set_httpx_client(_clients.Client(**_clients.settings(url, token, timeout)))
        self.rest.get_httpx_client().event_hooks = {"response": [_http.raise_for_error_page]}
        self._tries = _http.attempt_limit(tries)
        self._checks = _exchange.Checks()
        self._middleware = Middleware(tuple(push_middleware), tuple(handler_middleware))
        self._tasks: dict[str, BaseTask[Any, Any]] = {}

    @classmethod
    def start(
        cls,
        dsn: str | Callable[[], str],
        *,
        migrate: bool = False,
        pool_size: int | None = None,
        program: str | os.PathLike[str] | None = None,
        **options: Unpack[ClientOptions],
    ) -> Self:
        """Start a server for a database as a child process, and return its client when it is ready.

        The server is restarted if it dies, and runs until close or the end of this process. A fork starts its own at
        its first call. migrate installs or upgrades the schema, and pool_size limits the server's pool (default 4).
        The program is the first of: the argument, REGENT_BIN, the package regent-server, and regent in PATH.

        For credentials that expire, dsn can be a function. Another thread calls it before the server opens
        connections, and the server takes the user and password from each result.

        If the server cannot start, RuntimeError says why.
        """
        transport, client = ChildTransport(dsn, migrate, pool_size, program), cls(URL, **options)
        transport.attach(client.rest)
        transport.start()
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
        """Return a client whose server starts at its first request. The arguments are those of start.

        It can be created at import: a process that only enqueues within its transactions starts a server only if
        migrate is set and there is no schema. If the server cannot start, the request raises RuntimeError, and the next
        one tries again.
        """
        client = cls(URL, **options)
        ChildTransport(dsn, migrate, pool_size, program).attach(client.rest)
        return client

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        """Close the connections, and stop the server if this client has started it."""
        _shared_push.close(self.rest.get_httpx_client())

    def push(self, queue: str, *items: Item) -> list[PushResult]:
        """Store messages of one queue in order; returns when they are durable, or
        buffered durably by the server while its database is away."""
        return _exchange.run(self, _shared_push.push(self, queue, *items))

    def consume(
        self,
        queue: str,
        handle: Handler,
        *,
        group: str | None = None,
        batch: int | None = None,
        wait: float = 20,
        lease: float = 60,
        start: str = "all",
        stop: threading.Event | None = None,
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
        12 times unless the queue sets its own retries. Delivery is at least once.

        The arguments are those of AsyncRegent.consume. A plain handler runs in the calling thread, and in further
        threads if concurrency is above 1. With a timeout it runs only in other threads. An async handler and on_error
        run on an event loop in a background thread.
        """
        options = Options(
            queue=queue, handle=handle, group=group, batch=batch, wait=wait, lease=lease, start=start, stop=stop,
            concurrency=concurrency, backoff=backoff, grace=grace, on_error=on_error, tries=self._tries,
            timeout=timeout, value_type=value_type, middleware=self._middleware.handler, name=name,
            release_abandoned=release_abandoned, max_abandoned=max_abandoned, conflation=conflation,
        )
        BlockingWorker(options, self.rest.get_httpx_client(), Calls(options)).run_blocking()

    def consume_batch(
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
        BlockingWorker(settings, self.rest.get_httpx_client(), calls).run_blocking()

    @overload
    def task(
        self, name: str, *, arguments: Literal[False] = False, **options: Unpack[TaskOptions]
    ) -> TaskDecorator: ...
    @overload
    def task(self, name: str, *, arguments: Literal[True], **options: Unpack[TaskOptions]) -> ArgumentTaskDecorator: ...
    def task(self, name: str, *, arguments: bool = False, **options: Unpack[TaskOptions]) -> Any:
        """Return a decorator that makes a plain or async function a task, whose jobs go to the queue name.

        A function that can be called with one value becomes a Task, and any other an ArgumentTask. The enqueue of both
        takes every call that fits the function. Values are decoded as their annotations. What the
        function returns is the job's output; if that cannot be stored, the job completes with a warning. All times are
        in seconds.

        A worker applies the options that the code has changed since the last one did, so an operator's change lasts
        until the code changes the same option.

        Args:
            name: The name of the task and of its queue.
            arguments: Stores even a single argument by name, and makes every keyword of enqueue an argument.
            supplied: The names of the parameters that the function's decorators pass, by default none. A job has only
                the others.
            retry_limit: The number of retries before a job becomes a dead letter; 12 for a new queue.
            backoff: The delay before the first retry; 5 for a new queue. It doubles up to max_backoff.
            max_backoff: The longest delay between attempts; an hour for a new queue.
            retry_on: An exception class, a tuple of them, or a function of the exception. Any other error makes the job
                a dead letter at once, also in an exception group. RetryAfter, Postpone and crashes are not affected.
            timeout: Fails an attempt after this time, as in consume.
            concurrency: The number of jobs that each worker runs at once, by default 10.
            max_concurrency: The number of jobs that all workers together run at once.
            rate_limit: A number of jobs, and the number of seconds in which they may start.
            priority: The default of enqueue. With a key function, it only ranks the task among those of a worker.
            order_by: Returns the key of a payload. Jobs with equal keys run one at a time, in order. With
                arguments, each key function takes the task's parameters, or names some of them.
            one_run_per: Does the same, but of the waiting jobs of a key only the newest runs.
            partition_by: Returns the key of a payload, such as its customer. The keys take turns.
            partition_concurrency: Like max_concurrency, for each key of partition_by.
            partition_rate: Like rate_limit, for each key.
            unique: At most one unfinished job has each key. It is True for equal payloads, or returns the key. With
                cron, a time is skipped while the previous job is unfinished.
            expires: Cancels a job that has not started this long after it became due.
            cron: Enqueues a job without arguments at these times. Removing the option ends the schedule.
            timezone: That of cron, such as Europe/Berlin; by default UTC.
            rollout: How long a job waits for a newer worker if its payload, a recorded result or a signal cannot be
                decoded, by default 600.
            on_failure: Receives a Failure at least once for each dead letter, also after a crash, in any worker that
                has it. It runs as a task with the default options, whose name is this one's followed by .on_failure.
            steps: Lets the function and its hooks use step, sleep, wait_for_signal and the spawn methods of tasks.
                After a retry or a wait the function runs from the top, and those calls return their recorded results.
            mailbox: Lets each job take values from JobHandle.send with receive and close_mailbox. It needs steps.
            on_cancel: Receives a Cancellation for each canceled job that has ever been started. A cancellation then
                interrupts neither the job nor its descendants. The hook runs when they have ended, and the job is
                canceling until it has completed. It needs steps, and runs as a task whose name ends with .on_cancel.
        """
        return define((Task, ArgumentTask), self, self._tasks, name, arguments, options)

    def job(self, reference: str | Unset, *, group: str | None = None) -> JobHandle[Any]:
        """Do the same as Task.job for a job of any task, including those of other programs, whose outputs stay JSON.

        It also takes the reference of a push or timer. With group, the handle's status, cancel and retry apply to that
        consumer group. Queue mode is "__QUEUE_MODE__".
        """
        return self._scope().handle(require_reference(reference), group)

    def jobs(self, **filter: Unpack[JobFilter]) -> Jobs[Any, Any]:
        """Do the same as Task.jobs for all tasks, including those of other programs. A change needs a filter.

        For a task that this client has not defined, match applies to the stored payload, and a job has that as JSON.
        """
        return Jobs(self._scope(), filter)

    def _scope(self) -> Scope:
        return Scope(self, self._tasks)

    def work(
        self,
        *,
        stop: threading.Event | None = None,
        no_signals: bool = False,
        max_running: float | None = None,
        **options: Unpack[WorkOptions],
    ) -> None:
        """Run all tasks of this client, as Worker.run does. The options, such as grace, apply to each of them."""
        add_all(self.worker(), self._tasks, options).run(stop=stop, no_signals=no_signals, max_running=max_running)

    def worker(self) -> Worker:
        """Return a worker for several queues. Register handlers and schedules with it, and then call its run."""
        return Worker(self)

    def within(self, handle: object) -> DatabaseTransaction:
        """Return operations that run in the application's transaction on Regent's database, without HTTP requests.

        handle is a SQLAlchemy Session, scoped_session or Connection, django.db.connection or connections[alias], or a
        connection or cursor of psycopg or psycopg2. Anything else raises TypeError. An operation raises ValueError if
        it would commit on its own. Other errors are the library's and are not retried.
        """
        return DatabaseTransaction(self, handle)

    def queue(self, name: str) -> Queue:
        """Return the administration of one queue and its groups. It makes no request."""
        return Queue(self, name)

    def kv(self, namespace: str) -> KV:
        """Return one namespace of the key-value store."""
        return KV(self, namespace)

    def timers(self, queue: str) -> Timers:
        """Return the timers of one queue."""
        return Timers(self, queue)

    def schedules(self, queue: str) -> Schedules:
        """Return the periodic schedules of one queue."""
        return Schedules(self, queue)

    def stream(
        self, name: str, source: str, *, version: str = "1", reset: bool = False, state_ttl: int | None = None
    ) -> Stream:
        """Return a stream query that consumes source from its start. It is registered on its first use.

        Change version when the format of the state changes; reset then deletes the old state instead of failing.
        state_ttl deletes keys that are not written for that many seconds, and 0 keeps them.
        """
        return Stream(self, name, source, version, reset, state_ttl)

    # An application's client is usually named regent, which hides the functions of the module.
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

    def commit(self, transaction: Transaction) -> list[TransactionResult]:
        """Commit all operations, or raise RolledBack. Results are ordered: pushes and acks, then keys, then timers."""
        flush_emitted(*transaction._acked)
        return _exchange.run(self, _transaction.commit(self, transaction))

    set_output = _exchange.blocking(_output.set_output)
