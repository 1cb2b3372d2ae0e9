"""One run of a worker for several queues. It runs the loop of consume for each handler, and stops them together."""

import abc
import asyncio
import contextlib
import contextvars
import functools
import logging
import math
import threading
import time
from collections.abc import AsyncIterator, Callable, Coroutine, Iterator
from dataclasses import dataclass, field
from typing import Any

import httpx

from .._core import _exchange, _http
from .._core._exchange import Caller, Exchange, Resource
from .._core._pool import GrowingPool
from .._core._types import RegentError
from .._core._waiting import Interrupter
from .._django_support import _django
from .._transport._hangup import Hangup
from .._transport._request_log import hide_requests
from .._transport._requests import Requests
from .._worker._abandon import HandlersAbandoned
from .._worker._base import STOP_TIME
from .._worker._calls import Calls
from .._worker._exits import ends_consume
from .._worker._idle import IdleTasks
from .._worker._lifetime import Lifetime
from .._worker._options import Options
from .._worker._priorities import Priorities
from .._worker._proxy import ProxyOutage
from .._worker._slots import Share, Slots
from .._worker._task_failure import HOOKS
from .._worker._threads import BlockingWorker, ThreadedWorker
from .._worker._worker import Worker as Loop
from ._report import CHANGE_INTERVAL, Reporter
from ._shared_loop import SharedLoop
from ._signals import Signals, exit_soon

_POLL_INTERVAL = 0.05  # neither a threading.Event nor a signal can be awaited
_FORCED_STOP_TIME = 2  # how long canceled handlers have to end after a second signal, so that messages are released
_DEFINITION_PATIENCE = 0.5  # how long the definition of one task may hold up those of the others
_FIRST_REPORT_TIME = 5  # how long the first report waits for the last definition

_log = logging.getLogger("regent")


class StopForced(Exception):
    """Raised by a worker's run after a second signal. If an error had already stopped it, that is the cause."""

    __module__ = "regent"


@dataclass
class Consumer:
    """A handler with its options. name is how errors refer to it."""

    name: str
    options: Options
    calls: Calls
    blocks: bool = False  # the handler needs a thread even in the asyncio client
    awaits: bool = False  # it is a plain wrapper of an async function
    is_task: bool = False
    slots: Slots | None = None  # that it shares with the worker's other tasks


@dataclass
class Declaration:
    """Sets a schedule or defines the queue of a task. name is how errors refer to it."""

    name: str
    queue: str
    exchange: Callable[[], Exchange[None]]
    is_definition: bool
    outage: ProxyOutage = field(default_factory=ProxyOutage)


class _Supervisor(abc.ABC):
    """The decisions that both clients share."""

    lifetime: Lifetime | None = None
    _has_reached_server = False
    _has_several_queues = False  # a task and its hook count as one

    def __init__(
        self,
        client: Caller,
        stop: threading.Event | asyncio.Event | None,
        declarations: list[Declaration],
        reporter: Reporter,
    ):
        self._client, self._stop, self._declarations, self._reporter = client, stop, declarations, reporter
        hide_requests(client.rest._base_url)
        self._once = Resource(client)
        self._once._tries = 1
        self._signals = Signals()
        self._signal_logged = False
        self._loops: list[Loop] = []
        self._task_loops: list[Loop] = []
        self._slots: Slots | None = None
        self._idle: IdleTasks | None = None
        self._priorities: Priorities | None = None
        self._errors: list[BaseException] = []
        self._stopping = threading.Event()
        # The consumers wait for the schedules, so that an invalid one ends the worker before any handler has run. They
        # do not wait for retries: timers can be switched off while pops work.
        self._may_consume = False
        # The queues that have no definition yet, which a pop or a schedule would create with other options. If one
        # takes long, as behind an application's open transaction, only what needs that queue waits for it.
        self._undefined = {declaration.queue for declaration in declarations if declaration.is_definition}
        self._first_report_due = time.monotonic() + _FIRST_REPORT_TIME

    @contextlib.contextmanager
    def _supervising(self, consumers: list[Consumer], no_signals: bool) -> Iterator[None]:
        hooks = {f"{consumer.options.queue}.{hook}" for consumer in consumers for hook in HOOKS}
        self._has_several_queues = len({consumer.options.queue for consumer in consumers} - hooks) > 1
        if slots := next((consumer.slots for consumer in consumers if consumer.slots), None):
            queues, definitions = [c.options.queue for c in consumers if c.slots], self._reporter.definitions
            slots.expect({q: definitions.get(q, {}).get("jobs", {}).get("priority", "normal") for q in queues})
        with contextlib.nullcontext() if no_signals else self._signals.handle(), contextlib.ExitStack() as stack:
            if len(tasks := [consumer.options for consumer in consumers if consumer.is_task]) > 1:
                self._idle = stack.enter_context(contextlib.closing(IdleTasks(tasks, self._start_waiting)))
                if slots:
                    groups = {task.queue: task.group for task in tasks}
                    self._priorities = stack.enter_context(contextlib.closing(Priorities(slots, groups)))
            yield
        self._log_signal()  # idle loops can notice a signal and end between two polls
        self._raise_error()

    @abc.abstractmethod
    def _start_waiting(self, waiter: IdleTasks | Priorities) -> None:
        """Run the requests of a waiter in the background."""

    def _add(self, consumer: Consumer, loop: Loop) -> None:
        consumer.options.stop, loop.lifetime = self._stopping, self.lifetime
        loop.is_told_to_stop = self._is_told_to_stop
        # Without the queue of its hook, a task's first dead letters would be missed.
        queues = consumer.options.queue, *(f"{consumer.options.queue}.{hook}" for hook in HOOKS)
        loop.awaits_definition = lambda: not self._undefined.isdisjoint(queues)
        loop.idle_tasks = self._idle if consumer.is_task else None
        if consumer.slots:
            jobs = self._reporter.definitions[consumer.options.queue].get("jobs", {})
            keyed = jobs.get("priority") if jobs.get("needsPartition") else None
            self._slots, loop.share = consumer.slots, Share(consumer.slots, consumer.options.queue, keyed)
            loop.django.idle = next((other for other in self._loops if other.share), loop).django.idle
            loop.django.limit = consumer.slots.connections
        self._loops.append(loop)
        if consumer.is_task:
            self._task_loops.append(loop)
            loop.has_reached_server = True  # with its definition

    async def _report(self, name: str, work: Callable[[], Coroutine[Any, Any, None]]) -> None:
        with self._reporting(name):
            await work()

    def _report_tasks(self) -> Exchange[None]:
        """Leave out a task that waits for its definition, because the server would also wait for it."""
        loops = [loop for loop in self._task_loops if loop.options.queue not in self._undefined]
        if loops and (not self._undefined or time.monotonic() >= self._first_report_due):
            yield from self._reporter.report(loops)

    def _is_told_to_stop(self) -> bool:
        return bool(self._signals.first or (self._stop and self._stop.is_set()))

    def _poll(self) -> bool:
        """Pass on every reason to stop, and report whether the worker may wait any longer."""
        self._reporter.show_alive()
        if self.lifetime:
            self._follow(self.lifetime)
        second = self._signals.second
        # A loop that has failed waits for its handlers before it raises. The others stop meanwhile.
        if self._is_told_to_stop() or any(loop.is_stopping() for loop in self._loops):
            self._stopping.set()
        self._log_signal()
        if second:
            self._cancel()
        if self._slots and not self._stopping.is_set():
            self._slots.check_stall()
            if self._priorities and self._priorities.begin():
                self._start_waiting(self._priorities)
            if self._slots.is_hopeless():
                self._stopping.set()
        return not second or time.monotonic() < second + _FORCED_STOP_TIME

    def _log_signal(self) -> None:
        if self._signals.first and not self._signal_logged:
            self._signal_logged = True
            _log.warning("regent: stopping; a second signal cancels the running handlers")

    def _follow(self, lifetime: Lifetime) -> None:
        """Stop if the parent says so, or when a retiring process has only abandoned handlers left.

        Until then these keep their leases, so that no other worker runs the same jobs at the same time.
        """
        lifetime.poll(max((loop.lease_seconds for loop in self._loops), default=0))
        has_retired = lifetime.is_retiring and not any(loop.dispatcher.count["running"] for loop in self._loops)
        if lifetime.must_stop or has_retired:
            self._stopping.set()
        if lifetime.must_cancel and not self._signals.second:
            self._signals.second = time.monotonic()

    def _cancel(self) -> None:
        """Stop without a grace period."""
        self._stopping.set()
        for loop in self._loops:
            loop.interrupt() if isinstance(loop, ThreadedWorker) else loop.cancel()

    @contextlib.contextmanager
    def _reporting(self, name: str) -> Iterator[None]:
        """Stop after an error. It is logged at once, because another queue's handler can delay the end of the run."""
        try:
            yield
        except asyncio.CancelledError, GeneratorExit:
            raise
        except BaseException as error:
            error.add_note(f"in {name}")
            self._errors.append(error)
            self._stopping.set()
            if not (self.lifetime and isinstance(error, HandlersAbandoned)):  # that is how a process retires
                _log.warning("regent: worker failed (%s): %r", name, error)

    def _retry_delay(self, declaration: Declaration, attempt: int, error: Exception) -> float:
        """Return the delay after a failed attempt at a declaration, or raise the error if consume would."""
        is_final = declaration.outage.is_final(error, attempt, self._has_reached_server)
        # A task that has the name of a log waits for its adoption, unless the worker has nothing else to do.
        awaits_adoption = isinstance(error, RegentError) and error._is_log and self._has_several_queues
        if not awaits_adoption and (is_final or attempt == self._client._tries):
            raise error
        _log.warning("regent: request failed, retrying (%s): %r", declaration.name, error)
        if not declaration.is_definition:
            self._may_consume = True
        return _http.retry_delay(attempt, error)

    def _raise_error(self) -> None:
        errors = list(self._errors)
        abandoned = [error for error in errors if isinstance(error, HandlersAbandoned)]
        if self._signals.handled and (abandoned or any(loop.abandoned.running() for loop in self._loops)):
            exit_soon()
        for error in filter(ends_consume, errors):
            raise error
        if self._signals.second:
            raise StopForced("a second signal has forced the worker to stop") from next(iter(errors), None)
        if abandoned:
            causes = (error.__cause__ if error in abandoned else error for error in errors)
            raise HandlersAbandoned([m for e in abandoned for m in e.messages]) from next(filter(None, causes), None)
        if errors:
            raise errors[0]


class BlockingSupervisor(_Supervisor):
    """Gives each loop a thread, except that the plain tasks of a worker with a limit share one."""

    def run(self, consumers: list[Consumer], no_signals: bool) -> None:
        threads: list[threading.Thread] = []
        with self._supervising(consumers, no_signals):
            try:
                self._poll()
                self._start("the schedules", self._declare)
                while not (self._may_consume or self._stopping.wait(0.005)):
                    self._poll()
                if not self._stopping.is_set():
                    self._start_loops(consumers, threads)
                with self._listed():
                    self._join(threads)
            except BaseException:  # from a signal handler of the application; a second one does not wait
                self._cancel()
                self._join(threads)
                raise

    def _start_loops(self, consumers: list[Consumer], threads: list[threading.Thread]) -> None:
        client, shared, sharing = self._client.rest.get_httpx_client(), None, []
        for consumer in consumers:
            if consumer.slots and consumer.blocks and not consumer.awaits:
                shared = shared or SharedLoop(client, consumer.slots.limit, self._exit)
                self._add(consumer, member := shared.add(consumer.options, consumer.calls))
                sharing.append(functools.partial(self._report, consumer.name, member.run))
            else:  # an async function may block its event loop, for example in the method wait of a job
                self._add(consumer, loop := BlockingWorker(consumer.options, client, consumer.calls))
                threads.append(self._start(consumer.name, loop.run_blocking))
        if shared:
            threads.append(self._start("the tasks", functools.partial(shared.run, sharing)))

    def _start_waiting(self, waiter: IdleTasks | Priorities) -> None:
        waiter.hangup = waiter.hangup or Hangup()
        self._start("the wait for jobs", functools.partial(_exchange.run, self._once, waiter.requests()))

    def _exit(self, error: BaseException) -> None:
        self._errors.append(error)
        self._cancel()

    def _start(self, name: str, work: Callable[[], None]) -> threading.Thread:
        def main() -> None:
            with self._reporting(name):
                work()
            _django.end_thread()

        thread = threading.Thread(target=contextvars.copy_context().run, args=(main,), name="regent", daemon=True)
        thread.start()
        return thread

    @contextlib.contextmanager
    def _listed(self) -> Iterator[None]:
        """Report a worker that has tasks until the block ends."""
        if not (self._loops and self._reporter.definitions):
            yield
            return
        ended = threading.Event()

        def report() -> None:
            while not ended.is_set():
                _exchange.run(self._once, self._report_tasks())
                ended.wait(CHANGE_INTERVAL)
            _exchange.run(self._once, self._reporter.remove())

        thread = self._start("the reports", report)
        try:
            yield
        finally:
            ended.set()
        thread.join(0 if self._signals.second else STOP_TIME)

    def _join(self, threads: list[threading.Thread]) -> None:
        while any(thread.is_alive() for thread in threads) and self._poll():
            time.sleep(_POLL_INTERVAL)

    def _declare(self) -> None:
        """Nothing waits for this after a stop, because a blocking request cannot be canceled."""
        for declaration in self._declarations:
            if declaration.queue in self._undefined:
                thread = self._start(declaration.name, functools.partial(self._send, declaration))
                thread.join(_DEFINITION_PATIENCE if declaration.is_definition else 0)
            else:
                with self._reporting(declaration.name):
                    self._send(declaration)
        self._may_consume = True

    def _send(self, declaration: Declaration) -> None:
        attempt = 0
        while not self._stopping.is_set():
            if declaration.queue in self._undefined and not declaration.is_definition:
                self._stopping.wait(_POLL_INTERVAL)
                continue
            try:
                _exchange.run(self._once, declaration.exchange())
                self._has_reached_server = True
                return self._undefined.discard(declaration.queue)
            except (RegentError, httpx.TransportError) as error:
                if not self._stopping.is_set():
                    self._stopping.wait(self._retry_delay(declaration, attempt := attempt + 1, error))


class AsyncSupervisor(_Supervisor):
    """Gives each loop a task."""

    _waiting: dict[IdleTasks | Priorities, asyncio.Task[None]]

    async def run(self, consumers: list[Consumer], no_signals: bool) -> None:
        tasks: list[asyncio.Task[None]] = []
        self._waiting = {}
        keep = next((consumer.slots.limit for consumer in consumers if consumer.slots), math.inf)
        threads = GrowingPool(self._errors.append, _django.end_thread, keep=keep)
        with self._supervising(consumers, no_signals):
            self._poll()
            setting = asyncio.create_task(self._declare())
            try:
                while not (self._may_consume or self._stopping.is_set()):
                    await asyncio.wait([setting], timeout=_POLL_INTERVAL)
                    self._poll()
                requests = Requests(self._client.rest.get_async_httpx_client())
                for consumer in [] if self._stopping.is_set() else consumers:
                    loop = Loop(consumer.options, requests, consumer.calls)
                    loop.threads = threads if consumer.blocks else None
                    self._add(consumer, loop)
                    tasks.append(asyncio.create_task(self._report(consumer.name, loop.run)))
                async with self._listed():
                    await self._join(tasks)
            except asyncio.CancelledError:
                self._cancel()
                await self._join(tasks)
                raise
            finally:
                setting.cancel()
                threads.close()
                for waiting in self._waiting.values():
                    waiting.cancel()

    def _start_waiting(self, waiter: IdleTasks | Priorities) -> None:
        self._waiting[waiter] = asyncio.create_task(_exchange.run_async(self._once, waiter.requests()))

    @contextlib.asynccontextmanager
    async def _listed(self) -> AsyncIterator[None]:
        """Report a worker that has tasks until the block ends."""
        if not (self._loops and self._reporter.definitions):
            yield
            return
        ended = Interrupter()

        async def report() -> None:
            while not ended.is_set():
                await _exchange.run_async(self._once, self._report_tasks())
                await ended.sleep(CHANGE_INTERVAL)

        task = asyncio.create_task(self._report("the reports", report))
        try:
            yield
            ended.set()
            if not self._signals.second:  # a report that is under way could list the worker again after its removal
                await asyncio.wait([task], timeout=STOP_TIME)
        finally:
            task.cancel()
        if not self._signals.second:
            await _exchange.run_async(self._once, self._reporter.remove())

    async def _join(self, tasks: list[asyncio.Task[None]]) -> None:
        while not all(task.done() for task in tasks) and self._poll():
            await asyncio.wait(tasks, timeout=_POLL_INTERVAL)

    async def _declare(self) -> None:
        async with asyncio.TaskGroup() as requests:
            for declaration in self._declarations:
                task = requests.create_task(self._report(declaration.name, functools.partial(self._send, declaration)))
                if declaration.is_definition:
                    await asyncio.wait([task], timeout=_DEFINITION_PATIENCE)
                elif declaration.queue not in self._undefined:
                    await task
            self._may_consume = True

    async def _send(self, declaration: Declaration) -> None:
        attempt = 0
        while not self._stopping.is_set():
            if declaration.queue in self._undefined and not declaration.is_definition:
                await asyncio.sleep(_POLL_INTERVAL)
                continue
            try:
                await _exchange.run_async(self._once, declaration.exchange())
                self._has_reached_server = True
                return self._undefined.discard(declaration.queue)
            except (RegentError, httpx.TransportError) as error:
                await asyncio.sleep(self._retry_delay(declaration, attempt := attempt + 1, error))
