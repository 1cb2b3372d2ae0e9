"""The Python application of the mixed workload. It pushes and handles jobs through Regent's clients or Procrastinate.

cmd/peers/process.go describes how it is controlled.
"""

import asyncio
import contextlib
import json
import logging
import sys
import threading
import time
from collections.abc import Awaitable, Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import procrastinate
from drain import GROUP, QUEUE, Config, await_start, stop_event, tune_procrastinate

from regent import AsyncRegent, Item, Message, Regent

Payload = dict[str, Any]


class Load:
    """Knows when each push is due, and records the start of each handler call."""

    def __init__(self, config: Config) -> None:
        self.pushed = 0
        self.starts: list[dict[str, float]] = []
        self._config = config
        self._started = 0.0

    def await_start(self) -> bool:
        started = await_start()
        self._started = time.monotonic()
        return started

    def schedule(self) -> Iterator[tuple[float, Payload]]:
        """Yield each payload, with the seconds until its push is due."""
        for n, payload in enumerate(self._config["payloads"]):
            yield max(0, self._started + n / self._config["rate"] - time.monotonic()), payload

    @contextlib.contextmanager
    def call(self, payload: Payload) -> Iterator[float]:
        """Enclose a handler call. Yield the seconds that it takes, and then raise an error if the job fails."""
        job = payload["job"]
        self.starts.append({"number": job["number"], "ms": 1000 * (time.monotonic() - self._started)})
        yield job["workMs"] / 1000
        if job["fails"]:
            raise RuntimeError("this job always fails")

    async def push_all(self, push: Callable[[Payload], Awaitable[object]]) -> None:
        pushes = []
        for delay, payload in self.schedule():
            await asyncio.sleep(delay)
            pushes.append(asyncio.ensure_future(push(payload)))
        self.pushed = len(await asyncio.gather(*pushes))


def run_regent(config: Config, load: Load) -> None:
    def handle(message: Message) -> None:
        with load.call(message.value) as seconds:
            time.sleep(seconds)

    def push_all() -> None:
        try:
            pushes = []
            for delay, payload in load.schedule():
                time.sleep(delay)
                pushes.append(callers.submit(regent.push, QUEUE, Item(payload)))
            load.pushed = len([push.result() for push in pushes])
            sys.stdin.read()
        finally:
            stop.set()

    regent, stop = Regent(config["url"]), threading.Event()
    with ThreadPoolExecutor(32) as callers:
        if load.await_start():
            threading.Thread(target=push_all, daemon=True).start()
            regent.consume(QUEUE, handle, group=GROUP, concurrency=config["handlers"], stop=stop)


async def run_async_regent(config: Config, load: Load) -> None:
    async def handle(message: Message) -> None:
        with load.call(message.value) as seconds:
            await asyncio.sleep(seconds)

    async with AsyncRegent(config["url"]) as regent:
        if load.await_start():
            await asyncio.gather(
                regent.consume(QUEUE, handle, group=GROUP, concurrency=config["handlers"], stop=stop_event()),
                load.push_all(lambda payload: regent.push(QUEUE, Item(payload))),
            )


async def run_procrastinate(config: Config, load: Load) -> None:
    pool_options = tune_procrastinate() if config["system"] == "procrastinate" else {}
    # Procrastinate warns about an app in the main module, which matters only if another module imports it.
    logging.getLogger("procrastinate.blueprints").setLevel(logging.ERROR)
    app = procrastinate.App(connector=procrastinate.PsycopgConnector(conninfo=config["dsn"], **pool_options))

    # Procrastinate retries nothing unless it is told to. These retries come closest to Regent's default.
    @app.task(name="bench", retry=procrastinate.RetryStrategy(max_attempts=3, exponential_wait=2))
    async def handle(**payload: object) -> None:
        with load.call(payload) as seconds:
            await asyncio.sleep(seconds)

    async with app.open_async():
        await app.schema_manager.apply_schema_async()
        if load.await_start():
            work = app.run_worker_async(concurrency=config["handlers"], install_signal_handlers=False)
            worker = asyncio.create_task(work)
            await load.push_all(lambda payload: handle.defer_async(**payload))
            await stop_event().wait()
            worker.cancel()  # the documented way to stop gracefully
            with contextlib.suppress(asyncio.CancelledError):
                await worker


def main() -> None:
    config: Config = json.loads(sys.stdin.readline())
    load = Load(config)
    if config["system"].startswith("procrastinate"):
        asyncio.run(run_procrastinate(config, load))
    elif config["client"] == "asyncio":
        asyncio.run(run_async_regent(config, load))
    else:
        run_regent(config, load)
    print(json.dumps({"pushed": load.pushed, "starts": load.starts}))


if __name__ == "__main__":
    main()
