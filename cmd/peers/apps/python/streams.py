"""Runs jobs that emit values, and their readers. cmd/peers/streams.go describes how the program is controlled."""

import functools
import json
import multiprocessing
import sys
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ProcessPoolExecutor, ThreadPoolExecutor
from typing import Any

import regent

Config = dict[str, Any]
Token = dict[str, Any]
Timing = tuple[int, int]  # when a value was sent and received
Stream = Callable[[int, int], Iterator[Token]]
"""Starts a job with the last two arguments of tokens, and yields its values."""


def now() -> int:
    return time.time_ns() // 1000


def tokens(config: Config, count: int, until: int) -> Iterator[Token]:
    """Yield the values of a job when they are due. It ends early at until."""
    began = time.monotonic()
    for index in range(count):
        if config["rate"] and (early := began + index * config["handlers"] / config["rate"] - time.monotonic()) > 0:
            time.sleep(early)
        sent = now()
        yield {"index": index, "sent": sent, "text": " token", "last": index == count - 1 or sent >= until}
        if sent >= until:
            return


def regent_task(config: Config, client: regent.Regent) -> Any:
    def answer(count: int, until: int) -> None:
        for token in tokens(config, count, until):
            regent.emit(token)

    @client.task("bench", steps=True, concurrency=config["handlers"])
    def task(count: int, until: int) -> None:
        regent.step("answer", lambda: answer(count, until))

    return task


def start_regent_worker(config: Config) -> None:
    regent_task(config, client := regent.Regent(config["url"]))
    threading.Thread(target=client.work, kwargs={"no_signals": True}, daemon=True).start()


def regent_streams(config: Config, worker: ProcessPoolExecutor) -> Stream:
    worker.submit(start_regent_worker, config).result()
    task = regent_task(config, regent.Regent(config["url"]))
    return lambda count, until: (item.value for item in task.enqueue(count, until).emitted())


@functools.cache
def dbos_workflow(settings: str) -> Callable[[int, int], None]:
    """Launch DBOS in the worker. A step writes the values, because the workflow itself would also record each write."""
    from dbos import DBOS

    config = json.loads(settings)
    DBOS(
        config={
            "name": "bench",
            "system_database_url": config["dsn"],
            "sys_db_pool_size": config["connections"],
            "db_engine_kwargs": {"pool_pre_ping": False},
            "max_executor_threads": config["handlers"],
            "log_level": "ERROR",
        }
    )

    @DBOS.step()
    def answer(count: int, until: int) -> None:
        for token in tokens(config, count, until):
            DBOS.write_stream("answer", token)

    @DBOS.workflow()
    def workflow(count: int, until: int) -> None:
        answer(count, until)
        DBOS.close_stream("answer")  # a reader would otherwise notice the end only at its next poll

    DBOS.launch()
    return workflow


def start_dbos_workflow(settings: str, count: int, until: int) -> str:
    from dbos import DBOS

    return DBOS.start_workflow(dbos_workflow(settings), count, until).get_workflow_id()


def dbos_streams(config: Config, worker: ProcessPoolExecutor) -> Stream:
    """Readers are notified, which is not the default of a client. No pool tests a connection before it lends it."""
    import psycopg
    import sqlalchemy
    from dbos import DBOSClient

    def start(count: int, until: int) -> str:
        return worker.submit(start_dbos_workflow, json.dumps(config), count, until).result()

    start(1, 0)  # which creates the tables
    engine = sqlalchemy.create_engine(
        "postgresql+psycopg://", creator=lambda: psycopg.connect(config["dsn"]), pool_size=config["connections"]
    )
    client = DBOSClient(system_database_url=config["dsn"], system_database_engine=engine, use_listen_notify=True)
    return lambda count, until: client.read_stream(start(count, until), "answer")


def read(values: Iterator[Token]) -> list[Timing]:
    timings: list[Timing] = []
    for token in values:
        assert token["index"] == len(timings), f"value {token['index']} came in place of {len(timings)}"
        timings.append((token["sent"], now()))
    assert token["last"], "the last values are missing"
    return timings


def run(config: Config, stream: Stream) -> dict[str, object]:
    def call(_caller: int) -> list[Timing]:
        timings = []
        while now() < end:
            timings += read(stream(config["backlog"], end))
        return timings

    read(stream(1, 0))
    print("ready", flush=True)
    begin, end = json.loads(sys.stdin.readline())
    with ThreadPoolExecutor(config["handlers"]) as callers:
        timings = [timing for each in callers.map(call, range(config["handlers"])) for timing in each]
    handled = sum(begin <= received < end for _, received in timings)
    return {"handled": handled, "timings": timings if config["rate"] else []}


def main() -> None:
    config = json.loads(sys.stdin.readline())
    worker = ProcessPoolExecutor(1, multiprocessing.get_context("spawn"))
    try:
        report = run(config, (dbos_streams if config["system"] == "dbos" else regent_streams)(config, worker))
        sys.stdin.read()
    finally:
        worker.kill_workers()
    print(json.dumps(report), flush=True)


if __name__ == "__main__":
    main()
