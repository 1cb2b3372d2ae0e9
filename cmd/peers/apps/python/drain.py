"""The Python application of the benchmarks. It drains a queue through one of Regent's clients or Procrastinate.

cmd/peers/process.go describes how it is controlled.
"""

import asyncio
import contextlib
import json
import logging
import sys
import threading
from typing import Any

import procrastinate

from regent import AsyncRegent, Message, Regent

QUEUE, GROUP = "bench", "workers"

Config = dict[str, Any]


def tune_procrastinate() -> dict[str, Any]:
    """Return the pool options, which are all that the system "procrastinate" changes from "procrastinate-defaults".

    For short jobs, the manual advises a pool large enough that no job waits for a connection. A worker fetches one job
    at a time, so few run at once, and a connection for each of 100 handlers only costs more CPU time.
    """
    return {"min_size": 16, "max_size": 16}


class Counter:
    """Counts handled messages; safe for use by many threads."""

    def __init__(self, report_every: int) -> None:
        self.handled = 0
        self.seen: set[object] = set()
        self._report_every = report_every
        self._lock = threading.Lock()

    def add(self, message_id: object) -> None:
        with self._lock:
            self.seen.add(message_id)
            self.handled += 1
            if self.handled % self._report_every == 0:
                print("progress", flush=True)


def await_start() -> bool:
    """Report that the application is ready. Return False if it is stopped instead of started."""
    print("ready", flush=True)
    return bool(sys.stdin.readline())


def run_regent(config: Config, counter: Counter) -> None:
    def handle(message: Message) -> None:
        counter.add(message.info.transaction_id)

    def await_stop() -> None:
        sys.stdin.read()
        stop.set()

    regent, stop = Regent(config["url"]), threading.Event()
    if await_start():
        threading.Thread(target=await_stop, daemon=True).start()
        regent.consume(QUEUE, handle, group=GROUP, concurrency=config["handlers"], stop=stop)


def stop_event() -> asyncio.Event:
    """Return an event that is set when standard input is closed."""

    def closed() -> None:
        loop.remove_reader(sys.stdin)
        stop.set()

    loop, stop = asyncio.get_running_loop(), asyncio.Event()
    loop.add_reader(sys.stdin, closed)
    return stop


async def run_async_regent(config: Config, counter: Counter) -> None:
    async def handle(message: Message) -> None:
        counter.add(message.info.transaction_id)

    async with AsyncRegent(config["url"]) as regent:
        if await_start():
            await regent.consume(QUEUE, handle, group=GROUP, concurrency=config["handlers"], stop=stop_event())


async def run_procrastinate(config: Config, counter: Counter) -> None:
    pool_options = tune_procrastinate() if config["system"] == "procrastinate" else {}
    # Procrastinate warns about an app in the main module, which matters only if another module imports it.
    logging.getLogger("procrastinate.blueprints").setLevel(logging.ERROR)
    app = procrastinate.App(connector=procrastinate.PsycopgConnector(conninfo=config["dsn"], **pool_options))

    @app.task(name="bench", pass_context=True)
    async def handle(context: procrastinate.JobContext, /, **_payload: object) -> None:
        counter.add(context.job.id)

    async with app.open_async():
        if config["fill"]:
            await app.schema_manager.apply_schema_async()
        for left in range(config["fill"], 0, -len(config["payloads"])):
            await handle.batch_defer_async(*config["payloads"][:left])
        if await_start():
            work = app.run_worker_async(concurrency=config["handlers"], install_signal_handlers=False)
            worker = asyncio.create_task(work)
            await stop_event().wait()
            worker.cancel()  # the documented way to stop gracefully
            with contextlib.suppress(asyncio.CancelledError):
                await worker


def main() -> None:
    config: Config = json.loads(sys.stdin.readline())
    counter = Counter(config["reportEvery"])
    if config["system"].startswith("procrastinate"):
        asyncio.run(run_procrastinate(config, counter))
    elif config["client"] == "asyncio":
        asyncio.run(run_async_regent(config, counter))
    else:
        run_regent(config, counter)
    print(json.dumps({"handled": counter.handled, "distinct": len(counter.seen)}))


if __name__ == "__main__":
    main()
