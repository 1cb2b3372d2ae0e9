"""A worker for several queues: its handlers, tasks and schedules."""

import asyncio
import contextlib
import functools
import inspect
import json
import logging
import math
import threading
from collections.abc import Callable, Iterator, Mapping
from typing import Any, Literal, TypeVar, Unpack, overload

from ._core._encoding import encode_json
from ._core._exchange import Caller, Exchange, Request
from ._core._types import Message, Priority
from ._django_support import _django_slots
from ._operations._periodic import set_request
from ._operations._queues import QUEUE_MODE
from ._supervisor._report import Reporter
from ._supervisor._supervisor import AsyncSupervisor, BlockingSupervisor, Consumer, Declaration
from ._tasks import _definition
from ._tasks._handler import task_handler
from ._tasks._journal_step import note_worker
from ._tasks._task import BaseTask
from ._worker._advice import refuse_repeated_main
from ._worker._calls import Calls
from ._worker._lifetime import Lifetime
from ._worker._options import HandleOptions, Options, WorkOptions, whole
from ._worker._slots import Slots

H = TypeVar("H", bound=Callable[[Message[Any]], object])
B = TypeVar("B", bound=Callable[[list[Message[Any]]], object])

_DEFAULT_MAX_RUNNING = 20

_log = logging.getLogger("regent")


class _Registry:
    _lifetime: Lifetime | None = None  # set by the commands that run several processes

    def __init__(self, client: Caller):
        self._client = client
        # The keys are the names that errors use.
        self._handlers: dict[str, tuple[dict[str, Any], bool]] = {}
        self._tasks: dict[str, BaseTask[Any, Any]] = {}
        self._schedules: dict[str, Request] = {}
        self._schedule_names: list[tuple[str, str]] = []
        # The concurrencies that the application has set. One that is set for all tasks has the key "".
        self._concurrencies: dict[str, int] = {}
        self._running = threading.Lock()

    @overload
    def handle(self, queue: str, handle: H, **options: Unpack[HandleOptions]) -> H: ...
    @overload
    def handle(self, queue: str, **options: Unpack[HandleOptions]) -> Callable[[H], H]: ...
    def handle(self, queue: str, handle: Any = None, **options: Unpack[HandleOptions]) -> Any:
        """Register the handler of a queue and group, or without one return a decorator that does.

        The options are those of consume, except stop.
        """
        return self._add(queue, handle, options, batches=False)

    @overload
    def handle_batch(self, queue: str, handle: B, **options: Unpack[HandleOptions]) -> B: ...
    @overload
    def handle_batch(self, queue: str, **options: Unpack[HandleOptions]) -> Callable[[B], B]: ...
    def handle_batch(self, queue: str, handle: Any = None, **options: Unpack[HandleOptions]) -> Any:
        """Do the same as handle with the arguments of consume_batch."""
        return self._add(queue, handle, options, batches=True)

    def add(self, task: BaseTask[Any, Any], **options: Unpack[WorkOptions]) -> None:
        """Register a task, which may belong to another client. The options override the task's in this worker."""
        if not isinstance(task, BaseTask):
            raise TypeError(f"add takes a task, not {type(task).__name__}: use handle for a plain handler")
        if unknown := options.keys() - WorkOptions.__optional_keys__:
            raise TypeError(f"a worker cannot set the option {min(unknown)!r} for a task")
        if any(other.name == task.name for other in self._tasks.values()):
            raise ValueError(f"the worker already has a task {_quote(task.name)}")
        name = self._register(
            task.name, task_handler(task), task._settings.loop_options() | dict(options), batches=False
        )
        self._tasks[name] = task
        if "concurrency" in options or task._sets_concurrency:
            self._concurrencies[name] = int(options.get("concurrency", task._settings.concurrency))
        for hook in task._hooks.values():
            self.add(hook, **options)
            self._concurrencies.pop(f"queue {_quote(hook.name)}", None)  # it was set only once

    def schedule(
        self,
        queue: str,
        name: str,
        cron: str,
        value: Any,
        *,
        timezone: str | None = None,
        partition: str | None = None,
        headers: Mapping[str, str] | None = None,
        priority: Priority | None = None,
        catch_up: Literal["latest", "all", "none"] | None = None,
        paused: bool | None = None,
        message_key: str | None = None,
    ) -> None:
        """Register a schedule, which run sets as Schedules.set does.

        The server fires it, once for each time, however many workers are running. It stays until it is deleted, even if
        no worker registers it any more.
        """
        self._require_idle()
        request = set_request(
            queue, name, cron, value, timezone, partition, headers, catch_up, paused, priority, message_key
        )
        request.body = encode_json(request.body)
        if (key := f"schedule {_quote(name)} of queue {_quote(queue)}") in self._schedules:
            raise ValueError(f"queue {_quote(queue)} already has a schedule {_quote(name)}")
        self._schedules[key] = request
        self._schedule_names.append((queue, name))

    def _add(self, queue: str, handle: Any, options: HandleOptions, batches: bool) -> Any:
        if not isinstance(queue, str):
            raise TypeError(f"queue must be a string, not {type(queue).__name__}")
        if handle is None:
            return lambda handle: self._add(queue, handle, options, batches)
        self._register(queue, handle, options, batches)
        return handle

    def _register(self, queue: str, handle: Any, options: Mapping[str, Any], batches: bool) -> str:
        self._require_idle()
        if "stop" in options:
            raise TypeError("stop is an option of run, not of a handler")
        client = self._client
        arguments: dict[str, Any] = {**options, "queue": queue, "handle": handle}
        arguments |= {"tries": client._tries, "middleware": client._middleware.handler}
        group, name = Options(**arguments).group, f"queue {_quote(queue)}"
        if group and group != QUEUE_MODE:
            name = f"group {_quote(group)} of {name}"
        if name in self._handlers:
            raise ValueError(f"{name} already has a handler")
        self._handlers[name] = arguments, batches
        return name

    def _declarations(self) -> list[Declaration]:
        """The tasks come first, because a schedule with a priority needs its queue."""
        definitions = [
            Declaration(name, task.name, functools.partial(_definition.apply, task.name, task._worker_definition), True)
            for name, task in self._tasks.items()
        ]
        return definitions + [
            Declaration(name, queue, functools.partial(_set_schedule, name, request), False)
            for (name, request), (queue, _) in zip(self._schedules.items(), self._schedule_names, strict=True)
        ]

    def _reporter(self) -> Reporter:
        return Reporter({task.name: task._worker_definition for task in self._tasks.values()}, self._schedule_names)

    def _require_idle(self) -> None:
        if self._running.locked():
            raise RuntimeError("nothing can be registered while the worker is running")

    def _slots(self, max_running: float | None, tasks: list[Options]) -> Slots | None:
        """Return the slots of the tasks, or None if the limit is no lower than the possible number of jobs."""
        possible, is_strict = sum(task.concurrency for task in tasks), max_running not in (None, math.inf)
        pool = _django_slots.pool_size() if possible else math.inf
        if max_running is None:
            max_running = min(max(_DEFAULT_MAX_RUNNING, sum(self._concurrencies.values())), pool)
        elif max_running != math.inf:
            whole("max_running", max_running, 1)
        if min(max_running, possible) > pool:
            _log.warning("regent: max_running allows more jobs than the %d connections of Django's pool", pool)
        # Abandoned handlers run in addition to a task's concurrency, except that a process of a command then retires.
        may_abandon = is_strict and not self._lifetime and any(task.timeout for task in tasks)
        return Slots(int(max_running), is_strict) if max_running < possible or may_abandon else None

    @contextlib.contextmanager
    def _run(self, max_running: float | None) -> Iterator[list[Consumer]]:
        """Complete the options only now: the process may have forked, and annotations can name later definitions."""
        refuse_repeated_main("start a worker")
        if not self._handlers:
            raise ValueError("the worker has no handlers")
        consumers = []
        for name, (arguments, batches) in self._handlers.items():
            options, blocks = Options(**arguments), False
            if task := self._tasks.get(name):
                task._function.check_types()
                options.read, blocks = task._function.read, not task._function.is_async
                options.refuses_journals = not (task._settings.steps or task._manages_steps)
                if task._settings.steps:
                    note_worker()
            if self._lifetime:  # only a call with a timeout is abandoned after a cancellation
                options.timeout = options.timeout or math.inf
            consumers.append(Consumer(name, options, Calls(options, batches=batches), blocks))
        tasks = [consumer for consumer in consumers if consumer.name in self._tasks]
        slots = self._slots(max_running, [consumer.options for consumer in tasks])
        for consumer in tasks:
            consumer.slots, consumer.is_task = slots, True
            consumer.awaits = inspect.iscoroutinefunction(inspect.unwrap(self._tasks[consumer.name]._original))
        if not self._running.acquire(blocking=False):
            raise RuntimeError("the worker is already running")
        try:
            yield consumers
        finally:
            self._running.release()


class Worker(_Registry):
    """Runs the handlers of several queues in one call, and declares their schedules; see Regent.worker."""

    def run(
        self, *, stop: threading.Event | None = None, no_signals: bool = False, max_running: float | None = None
    ) -> None:
        """Set the schedules and consume all queues until stop is set or the process receives SIGINT or SIGTERM.

        It then stops as consume does. An error that ends one consumer also stops the others, and is raised. Handlers
        never run in the calling thread.

        A second signal cancels the handlers, and run raises StopForced within two seconds. The process exits with
        status 1 if it is still running five seconds after a second signal or HandlersAbandoned. no_signals leaves
        signals and the end of the process to the application, as a call outside the main thread does.

        max_running limits the jobs that all tasks together run at once, and math.inf means no limit. The default is 20,
        or the sum of the concurrencies that were set if that is more, but at most the size of Django's pool.
        """
        with self._run(max_running) as consumers:
            supervisor = BlockingSupervisor(self._client, stop, self._declarations(), self._reporter())
            supervisor.lifetime = self._lifetime
            supervisor.run(consumers, no_signals)


class AsyncWorker(_Registry):
    """Runs the handlers of several queues in one call, and declares their schedules; see AsyncRegent.worker."""

    async def run(
        self, *, stop: asyncio.Event | None = None, no_signals: bool = False, max_running: float | None = None
    ) -> None:
        """Do the same as Worker.run on this event loop. Canceling the task stops the worker without a grace period.

        If the loop has other tasks, such as those of a web server, the application's own signal handler is called when
        the worker has stopped.
        """
        with self._run(max_running) as consumers:
            supervisor = AsyncSupervisor(self._client, stop, self._declarations(), self._reporter())
            supervisor.lifetime = self._lifetime
            await supervisor.run(consumers, no_signals)


def add_all[W: _Registry](worker: W, tasks: Mapping[str, BaseTask[Any, Any]], options: WorkOptions) -> W:
    """Register the tasks of a client."""
    if not tasks:
        raise ValueError("the client has no tasks: import the modules that define them before work")
    for task in tasks.values():
        worker.add(task, **options)
    if "concurrency" in options:
        worker._concurrencies = {"": int(options["concurrency"])}
    return worker


def _set_schedule(name: str, request: Request) -> Exchange[None]:
    for warning in (yield request).get("warnings", ()):
        _log.warning("regent: schedule has a warning (%s): %s", name, warning)


def _quote(name: str) -> str:
    return json.dumps(name, ensure_ascii=False)
