"""The Python workers of ../../scenarios_test.go. workerConfig in ../../worker_test.go describes them."""

import asyncio
import json
import os
import signal
import sys
import threading
import time
from typing import Any

import regent
from regent import Item, Message

CONFIG = json.loads(os.environ["REGENT_TEST_WORKER"])
ITEMS = [Item(['é"\\'], id="a", key="k"), Item(None, partition="p"), Item(1, id="a"), Item("text")]


def emit(*words: object) -> None:
    os.write(1, (" ".join(map(str, words)) + "\n").encode())


def begin(m: Message) -> None:
    emit("run", m.value["n"], m.info.delivery_attempt)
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
        case "crash":
            os._exit(9)


def must_wait(m: Message) -> bool:
    return m.value["do"] == "wait" and not os.path.exists(CONFIG["gate"])


def handle(m: Message) -> None:
    begin(m)
    while must_wait(m):
        if regent.canceled():
            raise InterruptedError
        time.sleep(0.01)


async def handle_async(m: Message) -> None:
    begin(m)
    while must_wait(m):
        await asyncio.sleep(0.01)


def on_error(_: BaseException, m: regent.PoppedMessage | None) -> None:
    emit("hook", m.transaction_id if m else "-")
    if m:
        raise RuntimeError("a broken hook must not end the loop")


def options(stop: threading.Event | asyncio.Event) -> dict[str, Any]:
    def on_signal(*_: object) -> None:
        stop.set()
        emit("stopping")

    signal.signal(signal.SIGTERM, on_signal)
    times = {name.removesuffix("Ms"): value / 1000 for name, value in CONFIG.items() if name.endswith("Ms")}
    return dict(times, group="g", wait=3600, stop=stop, on_error=on_error, concurrency=CONFIG.get("concurrency", 1))


def show(results: list[regent.Pushed]) -> None:
    for r in results:
        emit("pushed", r.status, r.partition, r.offset, len(r.message_id), len(r.transaction_id))


def main() -> None:
    if "dsn" not in CONFIG:
        regent.Regent(CONFIG["url"], tries=CONFIG.get("tries")).consume("q", handle, **options(threading.Event()))
        return
    import psycopg.rows

    with psycopg.connect(CONFIG["dsn"]) as connection:
        show(regent.push_in_transaction(connection, "q"))
        show(regent.push_in_transaction(connection, "q", *ITEMS))
        connection.rollback()
        show(regent.push_in_transaction(connection.cursor(row_factory=psycopg.rows.dict_row), "q", *ITEMS))


async def main_async() -> None:
    if "dsn" not in CONFIG:
        async with regent.AsyncRegent(CONFIG["url"], tries=CONFIG.get("tries")) as client:
            await client.consume("q", handle_async, **options(asyncio.Event()))
        return
    import psycopg

    async with await psycopg.AsyncConnection.connect(CONFIG["dsn"]) as connection:
        for end in (connection.rollback, connection.commit):
            show(await regent.push_in_transaction_async(connection, "q", *ITEMS))
            await end()


if "asyncio" in sys.argv:
    asyncio.run(main_async())
else:
    main()
