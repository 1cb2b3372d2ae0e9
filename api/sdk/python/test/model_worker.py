"""The Python workers of ../../model_test.go. ../../model_worker_test.go describes their configuration and steps."""

import asyncio
import contextlib
import contextvars
import itertools
import json
import os
import re
import signal
import sys
import threading
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import no_httpx_command  # noqa: F401
from on_task import run_task

import regent
from regent import AsyncRegent, Item, Message, Regent, Transaction

TICK = 0.05
HOLD = 2.5
CONFIG = json.loads(os.environ["REGENT_TEST_WORKER"])
DIR = Path(CONFIG["dir"])
LOG = os.open(DIR / "log", os.O_WRONLY | os.O_APPEND)
CALLS = itertools.count(1)
CONTEXT_OWNER = contextvars.ContextVar("owner", default="")


def log(kind: str, **fields: object) -> None:
    event = dict(fields, kind=kind, at=time.time_ns() // 1_000_000, process=CONFIG["process"])
    os.write(LOG, (json.dumps(event) + "\n").encode())


@contextlib.contextmanager
def logged_call(consumer: int, messages: list[Message]) -> Iterator[int]:
    call, numbers = next(CALLS), [m.value["n"] for m in messages]
    info = messages[0].info
    delivery = {"attempt": messages[0].attempt, "unordered": bool(info.unordered), "lease": info.lease_id}
    log("start", call=call, consumer=consumer, messages=numbers, text=CONTEXT_OWNER.get(), **delivery)
    CONTEXT_OWNER.set(f"call {call}")
    try:
        yield call
    except BaseException as error:
        log("end", call=call, text=repr(error))
        raise
    log("end", call=call)


@contextlib.contextmanager
def logged_consume(consumer: int, stop: threading.Event | asyncio.Event) -> Iterator[dict[str, Any]]:
    """Yield the options of a consume call, and log how it ends."""
    options = {"group": "g", "stop": stop}
    for name, value in CONFIG["options"].items():
        python_name = re.sub("[A-Z]", r"_\g<0>", name.removesuffix("Ms")).lower()
        options[python_name] = value / 1000 if name.endswith("Ms") else value
    CONTEXT_OWNER.set("consume")
    try:
        yield options
        log("return", consumer=consumer)
    except BaseException as error:
        log("return", consumer=consumer, text=f"{type(error).__name__}: {error}")
    stop.set()


def steps(call: int, messages: list[Message]) -> Iterator[tuple[Message, str, int]]:
    """Log each step, perform it if it does not block, and yield it with its number."""
    for m in messages:
        with (DIR / str(m.value["n"])).open("ab", buffering=0) as counter:
            counter.write(b".")
            entry = min(counter.tell(), len(m.value["script"])) - 1
        for step in m.value["script"][entry]:
            log("step", call=call, messages=[m.value["n"]], text=step)
            name, _, ms = step.partition(":")
            match name:
                case "fail":
                    raise RuntimeError("planned failure")
                case "dead":
                    raise regent.DeadLetter("planned")
                case "postpone":
                    raise regent.Postpone(0.02)
                case "holdTask":
                    raise regent.Postpone(HOLD, hold="task")
                case "holdKey":
                    raise regent.Postpone(HOLD, hold="key")
                case "later":
                    raise regent.RetryAfter(3600)
                case "exit":
                    sys.exit(0)
                case "crash":
                    os._exit(9)
            yield m, name, int(ms or 0)


def naps(name: str, ms: int) -> Iterator[float]:
    """Divide a step's sleep into short ones."""
    until = time.monotonic() + ms / 1000
    while name == "hang" and not (DIR / "gate").exists():
        yield TICK
    while (left := until - time.monotonic()) > 0:
        yield min(left, TICK)


def handle(client: Regent, consumer: int, messages: list[Message]) -> None:
    with logged_call(consumer, messages) as call:
        for m, name, number in steps(call, messages):
            for seconds in naps(name, number):
                if name == "wait" and regent.canceled():
                    raise InterruptedError
                time.sleep(seconds)
            if name == "output":
                client.set_output(m, number)
            if name == "commit":
                client.commit(Transaction().push("effects", Item(m.value["n"])).ack(m))
            if name == "ack":
                import psycopg

                with psycopg.connect(CONFIG["database"]) as connection:
                    client.within(connection).push("effects", Item(m.value["n"]))
                    client.within(connection).set_output(m, m.value["n"])
                    client.within(connection).ack(m)


async def handle_async(client: AsyncRegent, consumer: int, messages: list[Message]) -> None:
    with logged_call(consumer, messages) as call:
        for m, name, number in steps(call, messages):
            for seconds in naps(name, number):
                with contextlib.nullcontext() if name == "wait" else contextlib.suppress(asyncio.CancelledError):
                    await asyncio.sleep(seconds)
            if name == "output":
                await client.set_output(m, number)
            if name == "commit":
                await client.commit(Transaction().push("effects", Item(m.value["n"])).ack(m))
            if name == "ack":
                import psycopg

                async with await psycopg.AsyncConnection.connect(CONFIG["database"]) as connection:
                    await client.within(connection).push("effects", Item(m.value["n"]))
                    await client.within(connection).set_output(m, m.value["n"])
                    await client.within(connection).ack(m)


def main() -> None:
    client, stop = Regent(CONFIG["url"]), threading.Event()
    signal.signal(signal.SIGTERM, lambda *_: threading.Thread(target=stop.set).start())

    def tick() -> None:
        while True:
            log("tick")
            time.sleep(TICK)

    def consume(consumer: int) -> None:
        with logged_consume(consumer, stop) as options:
            if "task" in CONFIG:
                run_task(client, CONFIG["task"], lambda m: handle(client, consumer, [m]), **options)
            elif CONFIG["batches"]:
                client.consume_batch("q", lambda messages: handle(client, consumer, messages), **options)
            else:
                client.consume("q", lambda m: handle(client, consumer, [m]), **options)

    threading.Thread(target=tick, daemon=True).start()
    others = [threading.Thread(target=consume, args=(i,)) for i in range(1, CONFIG["consumers"])]
    for thread in others:
        thread.start()
    consume(0)
    for thread in others:
        thread.join()
    os._exit(0)


async def main_async() -> None:
    client, stop, loop = AsyncRegent(CONFIG["url"]), asyncio.Event(), asyncio.get_running_loop()
    loop.add_signal_handler(signal.SIGTERM, stop.set)

    def tick() -> None:
        log("tick")
        loop.call_later(TICK, tick)

    async def consume(consumer: int) -> None:
        with logged_consume(consumer, stop) as options:
            if "task" in CONFIG:
                await run_task(client, CONFIG["task"], lambda m: handle_async(client, consumer, [m]), **options)
            elif CONFIG["batches"]:
                await client.consume_batch("q", lambda messages: handle_async(client, consumer, messages), **options)
            else:
                await client.consume("q", lambda m: handle_async(client, consumer, [m]), **options)

    tick()
    await asyncio.gather(*map(consume, range(CONFIG["consumers"])))
    os._exit(0)  # asyncio.run would wait for abandoned handlers


if "asyncio" in sys.argv:
    asyncio.run(main_async())
else:
    main()
