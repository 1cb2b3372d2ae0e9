"""The queue systems. Regent's client is also that of released versions, so only what they have may be used."""

import asyncio
import contextlib
import signal
import threading
from collections.abc import Callable, Iterator
from typing import Any, Protocol

from psycopg_pool import ConnectionPool

from regent import AsyncRegent, Item, Message, Regent

QUEUE, GROUP = "bench", "workers"

Config = dict[str, Any]
"""See processConfig in cmd/peers/process.go."""
Payload = dict[str, Any]
Push = Callable[[Payload], object]
Call = Callable[[object, Payload], None]
"""Records a handler call, given the id and payload of its job."""


class System(Protocol):
    processes: int
    """The number of worker processes."""

    def install(self) -> None:
        """Create the schema, and store the backlog."""

    def pusher(self) -> contextlib.AbstractContextManager[Push]:
        """Yield a function that returns when a job is committed. Many threads call it."""

    def work(self) -> None:
        """Handle jobs until SIGTERM, and return when all of them are acknowledged."""


def output(config: Config, payload: Payload) -> Payload | None:
    """Return what the task returns."""
    return {"customer": payload["customer"]} if config["returns"] else None


def open_system(config: Config, call: Call) -> System:
    if config["client"] == "django":
        from django_project import DjangoSystem

        return DjangoSystem(config, call)
    return RegentSystem(config, call) if config["system"] == "regent" else ProcrastinateSystem(config, call)


@contextlib.contextmanager
def push_via(config: Config, enqueue: Callable[[Payload, Any], object]) -> Iterator[Push]:
    """Yield a push that calls enqueue with the connection of a transaction, if the configuration asks for one."""

    def in_transaction(payload: Payload) -> None:
        with pool.connection() as connection, connection.transaction():
            enqueue(payload, connection)

    if config["via"] == "client":
        yield lambda payload: enqueue(payload, None)
        return
    with ConnectionPool(config["dsn"], min_size=config["connections"]) as pool:
        yield in_transaction


class RegentSystem:
    """The client "asyncio" selects only the worker."""

    processes = 1

    def __init__(self, config: Config, call: Call) -> None:
        self._config, self._call = config, call

    def install(self) -> None:
        raise NotImplementedError("cmd/peers fills Regent's queue in SQL")

    def pusher(self) -> contextlib.AbstractContextManager[Push]:
        regent = Regent(self._config["url"])
        if not self._config["task"]:
            return contextlib.nullcontext(lambda payload: regent.push(QUEUE, Item(payload)))
        task = regent.task(QUEUE)(self._handle)
        return push_via(self._config, lambda payload, connection: task.enqueue(payload, within=connection))

    def work(self) -> None:
        if self._config["client"] == "asyncio":
            return asyncio.run(self._work_async())
        regent, stop, handlers = Regent(self._config["url"]), threading.Event(), self._config["handlers"]
        if self._config["task"]:
            regent.task(QUEUE, concurrency=handlers)(self._handle)
            return regent.work()
        signal.signal(signal.SIGTERM, lambda *_: stop.set())
        regent.consume(QUEUE, lambda m: self._handle(m.value, m), group=GROUP, concurrency=handlers, stop=stop)

    async def _work_async(self) -> None:
        async def handle(message: Message) -> None:
            await self._handle_async(message.value, message)

        stop, handlers = asyncio.Event(), self._config["handlers"]
        async with AsyncRegent(self._config["url"]) as regent:
            if self._config["task"]:
                regent.task(QUEUE, concurrency=handlers)(self._handle_async)
                return await regent.work()
            asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, stop.set)
            await regent.consume(QUEUE, handle, group=GROUP, concurrency=handlers, stop=stop)

    def _handle(self, payload: Payload, message: Message) -> Payload | None:
        self._call(message.info.transaction_id, payload)
        return output(self._config, payload)

    async def _handle_async(self, payload: Payload, message: Message) -> Payload | None:
        return self._handle(payload, message)


def tune_procrastinate(config: Config) -> dict[str, Any]:
    """Return the pool options, which are all that the system "procrastinate" changes from "procrastinate-defaults".

    For short jobs, the manual advises a pool large enough that no job waits for a connection. A worker fetches one job
    at a time, so few run at once, and a connection for each of 100 handlers only costs more CPU time.
    """
    return {"min_size": config["connections"]} if config["system"] == "procrastinate" else {}


class ProcrastinateSystem:
    """Its task is async, which spares its worker a change of threads for each job."""

    processes = 1

    def __init__(self, config: Config, call: Call) -> None:
        import procrastinate  # only here, because that takes as long as the rest of the start

        options: dict[str, Any] = {"conninfo": config["dsn"], **tune_procrastinate(config)}
        self._config = config
        self._app = procrastinate.App(connector=procrastinate.SyncPsycopgConnector(**options))
        self._worker_connector = procrastinate.PsycopgConnector(**options)

        @self._app.task(name=QUEUE, pass_context=True)
        async def handle(context: procrastinate.JobContext, /, **payload: object) -> None:
            call(context.job.id, payload)

        self._task = handle

    def install(self) -> None:
        payloads = self._config["payloads"]
        with self._app.open():
            self._app.schema_manager.apply_schema()
            for left in range(self._config["backlog"], 0, -len(payloads)):
                self._task.batch_defer(*payloads[:left])

    @contextlib.contextmanager
    def pusher(self) -> Iterator[Push]:
        def enqueue(payload: Payload, connection: object) -> int:
            return self._task.configure(connection=connection).defer(**payload)

        with self._app.open(), push_via(self._config, enqueue) as push:
            yield push

    def work(self) -> None:
        with self._app.replace_connector(self._worker_connector):
            self._app.run_worker(concurrency=self._config["handlers"])
