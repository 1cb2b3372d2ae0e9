"""The Python workers of ../../scenarios_test.go. workerConfig in ../../worker_test.go describes them."""

import asyncio
import contextlib
import ctypes
import dataclasses
import importlib
import json
import os
import signal
import sys
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from typing import Any

import no_httpx_command  # noqa: F401
from bytes_programs import BYTES_PROGRAMS
from input_programs import INPUT_PROGRAMS
from middleware import client_options
from on_task import run_task
from programs import PROGRAMS
from query_programs import QUERY_PROGRAMS
from remote_programs import REMOTE_PROGRAMS
from several import registrations, run_several

import regent
from regent import AsyncRegent, Cycle, Item, Message, Regent, Transaction

CONFIG = json.loads(os.environ["REGENT_TEST_WORKER"])
ITEMS = [Item(['é"\\'], id="a", key="k"), Item(None, partition="p"), Item(1, id="a"), Item("text")]
OPTIONS = {
    "concurrency": "concurrency",
    "batch": "batch",
    "conflation": "conflation",
    "name": "name",
    "releaseAbandoned": "release_abandoned",
    "maxAbandoned": "max_abandoned",
}


def emit(*words: object) -> None:
    os.write(1, (" ".join(map(str, words)) + "\n").encode())


def begin(m: Message) -> None:
    emit("run", m.value.get("n", 0), m.attempt)
    match m.value["do"]:
        case "fail":
            os.stat(CONFIG["gate"])
        case "fail once" if not os.path.exists(marker := CONFIG["gate"] + m.info.transaction_id):
            os.mkdir(marker)
            raise RuntimeError("first attempt")
        case "bug":
            raise KeyError("email")
        case "bad text":
            raise ValueError("cut \ud83d \0 " + "x" * 5000)
        case "dead":
            raise regent.DeadLetter("never")
        case "commit":
            emit("commits", m.info.transaction_id, m.reference)
        case "headers":
            emit("via", m.headers.get("via", "-"))
        case "block":
            ctypes.PyDLL(None).usleep(1_300_000)  # PyDLL keeps the global interpreter lock
        case "suspend":  # only the wall clock counts the time in which a machine is suspended
            while not os.path.exists(CONFIG["gate"]):
                time.sleep(0.01)
            time.time = lambda: time.time_ns() / 1e9 + 86_400
        case "postpone" if not os.path.exists(CONFIG["gate"]):
            raise regent.Postpone(0.02)
        case action if action.startswith("refused ") and not os.path.exists(CONFIG["gate"]):
            _, hold, ms = action.split()
            raise regent.Postpone(int(ms) / 1000, hold=hold)
        case "retry after":
            raise regent.RetryAfter(3600, "busy")
        case "crash":
            os._exit(9)
        case "slow crash":
            time.sleep(0.1)
            os._exit(9)


def must_wait(m: Message) -> bool:
    return m.value["do"] in ("stay", "cause", "finish") or (
        m.value["do"] in ("wait", "ignore") and not os.path.exists(CONFIG["gate"])
    )


@contextlib.contextmanager
def waiting(m: Message) -> Iterator[None]:
    try:
        yield
    except InterruptedError, asyncio.CancelledError:
        if m.value["do"] == "cause":
            emit("canceled", str(regent.job_canceled()).lower())
        if m.value["do"] != "finish":
            raise


def handle(client: Regent, m: Message) -> None:
    begin(m)
    if m.value["do"] == "slow":
        time.sleep(0.3)
    if m.value["do"] == "commit":
        client.commit(Transaction().ack(m))
    if m.value["do"].startswith("own:"):
        handle_in_transaction(client, m)
    if m.value["do"] == "output":
        store_outputs(client, m)
    with waiting(m):
        while must_wait(m):
            if regent.canceled() and m.value["do"] != "ignore":
                raise InterruptedError
            time.sleep(0.01)


async def handle_async(client: AsyncRegent, m: Message) -> None:
    begin(m)
    if m.value["do"] == "slow":
        await asyncio.sleep(0.3)
    if m.value["do"] == "commit":
        await client.commit(Transaction().ack(m))
    if m.value["do"].startswith("own:"):
        await handle_in_transaction_async(client, m)
    if m.value["do"] == "output":
        await store_outputs_async(client, m)
    with waiting(m):
        while must_wait(m):
            with contextlib.suppress(asyncio.CancelledError) if m.value["do"] == "ignore" else contextlib.nullcontext():
                await asyncio.sleep(0.01)


OUTPUTS = [("x" * 70_000, None), (1, -1), ({"done": 50}, None)]


@contextlib.contextmanager
def showing_refusal() -> Iterator[None]:
    try:
        yield
    except regent.RegentError as error:
        emit("output", error.status, error.text)


def store_outputs(client: Regent, m: Message) -> None:
    import psycopg

    for value, ttl in OUTPUTS:
        with showing_refusal():
            client.set_output(m, value, ttl=ttl)
    handle(client, dataclasses.replace(m, value={"do": "wait"}))
    with psycopg.connect(CONFIG["database"]) as connection:
        client.within(connection).set_output(m, ['é"', None], ttl=90)
        client.within(connection).ack(m)
    with showing_refusal():
        client.set_output(m, "late")


async def store_outputs_async(client: AsyncRegent, m: Message) -> None:
    import psycopg

    for value, ttl in OUTPUTS:
        with showing_refusal():
            await client.set_output(m, value, ttl=ttl)
    await handle_async(client, dataclasses.replace(m, value={"do": "wait"}))
    async with await psycopg.AsyncConnection.connect(CONFIG["database"]) as connection:
        await client.within(connection).set_output(m, ['é"', None], ttl=90)
        await client.within(connection).ack(m)
    with showing_refusal():
        await client.set_output(m, "late")


def actions(m: Message) -> list[Message]:
    return [dataclasses.replace(m, value=m.value | {"do": action}) for action in m.value["do"].split(":")[1:]]


def handle_in_transaction(client: Regent, m: Message) -> None:
    import psycopg

    before, inside, after = actions(m)
    handle(client, before)
    with psycopg.connect(CONFIG["database"]) as connection:
        tx = client.within(connection)
        tx.schedule("effects", str(m.value["n"]), None, delay=3600)
        tx.push("effects", Item(m.value["n"]))
        tx.ack(m)
        handle(client, inside)
    handle(client, after)


async def handle_in_transaction_async(client: AsyncRegent, m: Message) -> None:
    import psycopg

    before, inside, after = actions(m)
    await handle_async(client, before)
    async with await psycopg.AsyncConnection.connect(CONFIG["database"]) as connection:
        tx = client.within(connection)
        await tx.schedule("effects", str(m.value["n"]), None, delay=3600)
        await tx.push("effects", Item(m.value["n"]))
        await tx.ack(m)
        await handle_async(client, inside)
    await handle_async(client, after)


def begin_batch(batch: list[Message] | Cycle) -> list[Message]:
    if isinstance(batch, Cycle):
        batch.put("sum", batch.state.get("sum", 0) + sum(m.value["n"] for m in batch.messages))
        batch = batch.messages
    emit("batch", *(m.value["n"] for m in batch))
    return batch


def handle_all(client: Regent, batch: list[Message] | Cycle) -> None:
    for m in begin_batch(batch):
        handle(client, m)


async def handle_all_async(client: AsyncRegent, batch: list[Message] | Cycle) -> None:
    for m in begin_batch(batch):
        await handle_async(client, m)


def on_error(_: BaseException, m: regent.PoppedMessage | None) -> None:
    emit("hook", m.transaction_id if m else "-")
    if m:
        raise RuntimeError("a broken hook must not end the loop")


def options(stop: threading.Event | asyncio.Event) -> dict[str, Any]:
    def on_signal(*_: object) -> None:
        stop.set()
        emit("stopping")

    signal.signal(signal.SIGTERM, on_signal)
    return dict(loop_options(), stop=stop, on_error=on_error)


def loop_options() -> dict[str, Any]:
    times = {name.removesuffix("Ms"): value / 1000 for name, value in CONFIG.items() if name.endswith("Ms")}
    others = {option: CONFIG[name] for name, option in OPTIONS.items() if name in CONFIG}
    return dict(times | others, wait=3600)


def show(results: list[regent.Pushed]) -> None:
    for r in results:
        emit("pushed", r.status, r.partition, r.offset, len(r.message_id), len(r.transaction_id))


async def run_program(client: Regent | AsyncRegent) -> None:
    if CONFIG["program"] == "scripts":
        from script_program import scripts  # only this program needs psycopg, which is slow to import

        return await scripts(client, CONFIG)
    if CONFIG["program"] == "sagas":  # these programs have their own clients
        await importlib.import_module("saga_async" if isinstance(client, AsyncRegent) else "saga_sync").work()
        return
    programs = PROGRAMS | INPUT_PROGRAMS | BYTES_PROGRAMS | REMOTE_PROGRAMS | QUERY_PROGRAMS
    programs["registrations"] = registrations
    await programs[CONFIG["program"]](client, CONFIG)


def main() -> None:
    client = Regent(CONFIG["url"], **client_options(CONFIG))
    if "program" in CONFIG:
        asyncio.run(run_program(client))
    elif "dsn" in CONFIG:
        push_in_transactions()
    elif "callers" in CONFIG:
        with ThreadPoolExecutor(CONFIG["callers"]) as callers:
            for _ in range(CONFIG["rounds"]):
                list(callers.map(lambda n: client.push("q", Item(n, str(n))), range(CONFIG["callers"])))
    elif "task" in CONFIG:
        run_task(client, CONFIG["task"], partial(handle, client), **options(threading.Event()))
    elif CONFIG.get("loop") == "several":
        asyncio.run(run_several(client, CONFIG, loop_options(), partial(handle, client), partial(handle_all, client)))
    elif CONFIG.get("loop") == "stream":
        client.stream("s", "q").run(partial(handle_all, client), **options(threading.Event()))
    elif CONFIG.get("loop") == "batch":
        client.consume_batch("q", partial(handle_all, client), group="g", **options(threading.Event()))
    else:
        client.consume("q", partial(handle, client), group="g", **options(threading.Event()))


def push_in_transactions() -> None:
    import psycopg.rows

    with psycopg.connect(CONFIG["dsn"]) as connection:
        show(regent.within(connection).push("q"))
        show(regent.within(connection).push("q", *ITEMS))
        connection.rollback()
        show(regent.within(connection.cursor(row_factory=psycopg.rows.dict_row)).push("q", *ITEMS))


async def main_async() -> None:
    async with AsyncRegent(CONFIG["url"], **client_options(CONFIG)) as client:
        if "program" in CONFIG:
            await run_program(client)
        elif "dsn" in CONFIG:
            await push_in_transactions_async()
        elif "callers" in CONFIG:
            for _ in range(CONFIG["rounds"]):
                await asyncio.gather(*(client.push("q", Item(n, str(n))) for n in range(CONFIG["callers"])))
        elif "task" in CONFIG:
            await run_task(client, CONFIG["task"], partial(handle_async, client), **options(asyncio.Event()))
        elif CONFIG.get("loop") == "several":
            handlers = partial(handle_async, client), partial(handle_all_async, client)
            await run_several(client, CONFIG, loop_options(), *handlers)
        elif CONFIG.get("loop") == "stream":
            await client.stream("s", "q").run(partial(handle_all_async, client), **options(asyncio.Event()))
        elif CONFIG.get("loop") == "batch":
            await client.consume_batch("q", partial(handle_all_async, client), group="g", **options(asyncio.Event()))
        else:
            await client.consume("q", partial(handle_async, client), group="g", **options(asyncio.Event()))


async def push_in_transactions_async() -> None:
    import psycopg

    async with await psycopg.AsyncConnection.connect(CONFIG["dsn"]) as connection:
        for end in (connection.rollback, connection.commit):
            show(await regent.within_async(connection).push("q", *ITEMS))
            await end()


if "asyncio" in sys.argv:
    asyncio.run(main_async())
else:
    main()
