"""The application of steps_program_test.go.

One interpreter serves both clients. With the synchronous client, none of its coroutines ever waits, so finish runs them
without an event loop.
"""

import asyncio
import contextlib
import contextvars
import json
import threading
from collections.abc import AsyncIterator, Coroutine, Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime
from typing import Any
from urllib.request import urlopen

import psycopg
from programs import Config, done, say

import regent
from regent import (
    AsyncRegent,
    Cancellation,
    DeadLetter,
    Delivery,
    Failure,
    Message,
    Outgoing,
    Postpone,
    RegentError,
    RetryAfter,
)

Call = dict[str, Any]
KEY_OPTIONS = {"orderBy": "order_by", "oneRunPer": "one_run_per", "partitionBy": "partition_by", "unique": "unique"}
OBSERVED = "observed"


def finish(coroutine: Coroutine[Any, Any, Any]) -> Any:
    try:
        coroutine.send(None)
    except StopIteration as stop:
        return stop.value
    raise AssertionError("a coroutine has waited")


def blocking(items: AsyncIterator[Any]) -> Iterator[Any]:
    async def next_item() -> Any:
        return await anext(items, None)

    while (item := finish(next_item())) is not None:
        yield item


def seconds(call: Call) -> float | None:
    return call["ms"] / 1000 if "ms" in call else None


def job_options(item: Call) -> dict[str, Any]:
    return {"id": item.get("id"), "delay": seconds(item), "priority": item.get("priority")}


def kind_of(error: BaseException) -> str:
    if isinstance(error, regent.ChildFailed):
        return f"ChildFailed({error.completed} completed, {error.failed} failed)"
    if isinstance(error, regent.StepFailed | regent.Suspended | regent.SignalTimeout | regent.ChildTimeout):
        return type(error).__name__
    return str(error.status) if isinstance(error, RegentError) else "error"


def describe_item(item: regent.EmittedItem) -> str:
    notice = "retracted" if item.retracted else "truncated" if item.truncated else None
    return f"{item.cursor} {item.step or ''}:{notice or json.dumps(item.value)}"


@dataclass
class Run:
    client: Any
    config: Config
    tasks: dict[str, Any]
    job: str
    message: Message | None
    spawned: dict[str, Any] = field(default_factory=dict)
    connection: Any = None

    @property
    def is_async(self) -> bool:
        return isinstance(self.client, AsyncRegent)

    async def use(self, owner: Any, function: str, *args: Any, **kwargs: Any) -> Any:
        """Call a function that has an asynchronous form with the prefix a."""
        return await done(getattr(owner, "a" * self.is_async + function)(*args, **kwargs))

    async def tell(self, **event: Any) -> Any:
        def post() -> Any:
            body = json.dumps({"job": self.job, **event}, default=lambda _: "the value has not passed through JSON")
            with urlopen(self.config["scripts"], body.encode()) as response:
                return json.load(response)

        return await asyncio.to_thread(post) if self.is_async else post()

    async def begin(self) -> Any:
        if self.job.startswith("="):
            return self.job
        return await self.perform(await self.tell(do="begin", value=self.message.attempt if self.message else 1))

    async def perform(self, calls: list[Call]) -> Any:
        value = None
        for call in calls:
            try:
                value = await self.execute(call)
            except BaseException as error:
                if not call.get("catch"):
                    raise
                value = None
                await self.tell(do=call["do"], name=call.get("name"), error=kind_of(error))
            else:
                if "name" in call and call["do"] not in ("ask", "patched"):
                    told = value.isoformat() if isinstance(value, datetime) else value
                    await self.tell(do=call["do"], name=call["name"], value=told)
        return value

    def body(self, calls: list[Call], connection: Any = None) -> Any:
        """Run calls as a function of the client's kind would."""
        coroutine = replace(self, connection=connection).perform(calls)
        return coroutine if self.is_async else finish(coroutine)

    @contextlib.asynccontextmanager
    async def async_transaction(self) -> AsyncIterator[Any]:
        async with await psycopg.AsyncConnection.connect(self.config["database"]) as connection:
            yield connection

    def transaction(self) -> Any:
        return self.async_transaction() if self.is_async else psycopg.connect(self.config["database"])

    async def execute(self, call: Call) -> Any:
        name, value, calls = call.get("name", ""), call.get("value"), call.get("calls", [])
        options = {"retry_limit": call.get("retryLimit")}
        if calls and calls[-1]["do"] == "time":
            options["result_type"] = datetime
        match call["do"]:
            case "value":
                return value
            case "time":
                return datetime.fromtimestamp(0, UTC)
            case "unencodable":
                return object()
            case "fail":
                raise OSError(value)
            case "postpone":
                raise Postpone(call["ms"] / 1000, hold=value)
            case "retryAfter":
                raise RetryAfter(call["ms"] / 1000, hold=value)
            case "dead":
                raise DeadLetter(value)
            case "try":
                return await self.attempt(call)
            case "patched":
                is_new = await self.use(regent, "patched", name)
                await self.tell(do="patched", name=name, value=is_new)
                return await self.perform(calls if is_new else call.get("handler", []))
            case "lastAttempt":
                return regent.current_job().last_attempt
            case "ask":
                return await self.perform(await self.tell(do="ask", name=name))
            case "together":
                return await self.together(calls)
            case "step":
                return await self.use(regent, "step", name, lambda: self.body(calls), **options)
            case "transaction":
                options["transaction"] = self.transaction
                return await self.use(regent, "step", name, lambda c: self.body(calls, c), **options)
            case "key":
                return regent.step_key()
            case "write":
                await done(self.connection.execute("INSERT INTO effects VALUES (%s, %s)", (self.job, value)))
            case "commit":
                await done(self.connection.execute("COMMIT"))
            case "setRole":
                await done(self.connection.execute(f"SET LOCAL ROLE {value}"))
            case "ack":
                await self.acknowledge()
            case "commitAck":
                assert self.message
                await done(self.client.commit(regent.Transaction().ack(self.message)))
            case "sleep":
                await self.use(regent, "sleep", name, seconds(call) or 0)
            case "sleepUntil":
                await self.use(regent, "sleep", name, datetime.fromtimestamp(call["ms"] / 1000, UTC))
            case "signal":
                return await self.use(regent, "wait_for_signal", name, timeout=seconds(call))
            case "send":
                job = self.tasks[call["task"]].job(call["reference"])
                return await done(job.send_signal(name, value, within=self.connection))
            case "emit":
                regent.emit(value)
            case "emitMany":
                for number in range(call["value"]):
                    regent.emit(str(number).ljust(call.get("ms", 0)))
            case "emitted":
                items = self.tasks[call["task"]].job(call["reference"]).emitted(after=call.get("id"))
                return [describe_item(item) for item in ([item async for item in items] if self.is_async else items)]
            case "receive":
                return await self.use(regent, "receive", name, timeout=seconds(call))
            case "closeMailbox":
                return await self.use(regent, "close_mailbox")
            case "mail":
                job = self.tasks[call["task"]].job(call["reference"])
                return await done(job.send(value, id=call.get("id"), within=self.connection))
            case "unread":
                return await done(self.tasks[call["task"]].job(call["reference"]).unread())
            case "redrive":
                await done(self.tasks[call["task"]].job(call["reference"]).redrive(from_step=value))
            case "journal":
                entries = await done(self.tasks[call["task"]].job(call["reference"]).journal())
                return [f"{entry.kind} {entry.name} {entry.state}" for entry in entries]
            case _:
                return await self.execute_for_children(call)
        return None

    async def attempt(self, call: Call) -> Any:
        try:
            return await self.perform(call.get("calls", []))
        except regent.StepFailed, regent.ChildFailed, regent.SignalTimeout, regent.ChildTimeout:
            value = await self.perform(call.get("handler", []))
            if call.get("rethrow"):
                raise
            return value

    async def together(self, calls: list[Call]) -> None:
        if self.is_async:
            await asyncio.gather(*(self.perform([call]) for call in calls))
            return
        started = threading.Barrier(len(calls))  # or the first call could end before the next thread exists

        def run(call: Call) -> None:
            started.wait()
            self.body([call])

        with ThreadPoolExecutor(len(calls)) as threads:
            for future in [threads.submit(contextvars.copy_context().run, run, call) for call in calls]:
                future.result()

    async def acknowledge(self) -> None:
        if self.is_async:
            async with self.transaction() as connection:
                await self.client.within(connection).ack(self.message)
        else:
            with self.transaction() as connection:
                self.client.within(connection).ack(self.message)

    async def items(self, task: Any, calls: list[Call]) -> AsyncIterator[Any]:
        for call in calls:
            if call["do"] == "item":
                yield task.prepare(call["value"], **job_options(call))
            elif call["do"] == "ask":
                async for item in self.items(task, await self.tell(do="ask", name=call["name"])):
                    yield item
            else:
                await self.perform([call])

    async def execute_for_children(self, call: Call) -> Any:
        name, calls, task = call["name"], call.get("calls", []), self.tasks.get(call.get("task", ""), ...)
        match call["do"]:
            case "spawn":
                child = self.tasks[call["task"]].using(**job_options(calls[0]))
                self.spawned[name] = await self.use(child, "spawn", name, calls[0]["value"])
            case "spawnList":
                self.spawned[name] = await self.use(task, "spawn_many", name, [item["value"] for item in calls])
            case "spawnFrom":
                items = self.items(task, calls)
                self.spawned[name] = await self.use(
                    task, "spawn_many", name, items if self.is_async else blocking(items)
                )
            case "outcomes":
                pages = self.spawned[name].outcomes()
                outcomes = [outcome async for outcome in pages] if self.is_async else pages
                return [[o.reference, o.state, o.output, o.error or ""] for o in outcomes]
            case method:
                return await done(getattr(self.spawned[name], method)(seconds(call)))
        return None


@contextlib.contextmanager
def observe_push(messages: list[Outgoing]) -> Iterator[None]:
    if messages and messages[0].queue == OBSERVED:
        say("chunk", len(messages))
        messages[0].headers["via"] = "middleware"
    yield


@contextlib.contextmanager
def observe_handler(delivery: Delivery) -> Iterator[None]:
    try:
        yield
    except Postpone:
        if delivery.queue == OBSERVED:
            say("postponed")
        raise


async def scripts(other: Any, config: Config) -> None:
    client = type(other)(config["url"], push_middleware=[observe_push], handler_middleware=[observe_handler])
    is_async = isinstance(client, AsyncRegent)
    tasks: dict[str, Any] = {}
    asyncio.get_running_loop().set_default_executor(ThreadPoolExecutor(100))  # the test holds some requests

    async def handle_async(job: str, message: Message) -> Any:
        return await Run(client, config, tasks, job, message).begin()

    def handle(job: str, message: Message) -> Any:
        return finish(handle_async(job, message))

    def hook(suffix: str) -> Any:
        async def hook_async(ended: Failure[str] | Cancellation[str]) -> None:
            await Run(client, config, tasks, f"{ended.payload}/{suffix}", None).begin()

        return hook_async if is_async else lambda ended: finish(hook_async(ended))

    for task in config["scriptTasks"]:
        key = {KEY_OPTIONS[task["key"]]: lambda job: job.partition("#")[0]} if "key" in task else {}
        tasks[task["name"]] = client.task(
            task["name"],
            steps=task["steps"],
            mailbox=task.get("mailbox", False),
            retry_limit=task["retryLimit"],
            backoff=0.001,
            max_backoff=1,
            concurrency=task["concurrency"],
            max_concurrency=task.get("maxConcurrency"),
            partition_concurrency=1 if "partition_by" in key else None,
            on_failure=hook("hook") if task.get("hook") else None,
            on_cancel=hook("cancel") if task.get("cancelHook") else None,
            **key,
        )(handle_async if is_async else handle)
    await done(client.work(lease=config["leaseMs"] / 1000, grace=3600))
