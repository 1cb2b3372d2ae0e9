"""The Python application of the benchmarks. It pushes and handles jobs through Regent or a peer, also in Django.

cmd/peers/process.go describes how it is controlled. The callers are threads of this process. As in a deployment, the
worker is a process of its own, so that the two do not wait for one interpreter lock.
"""

import contextlib
import json
import multiprocessing
import multiprocessing.connection
import os
import sys
import threading
import time
import traceback
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from systems import Config, Payload, Push, System, open_system

MAX_UNHANDLED = 1000
"""Limits how far callers get ahead of the handlers."""

fork = multiprocessing.get_context("fork")


def now() -> int:
    """Return the microseconds since 1970."""
    return time.time_ns() // 1000


def say(word: str) -> None:
    """Print a line in one write, because all processes share the output."""
    os.write(1, f"{word}\n".encode())


class Handlers:
    """Records the handler calls. The lists belong to each worker process, and the rest is shared."""

    def __init__(self, config: Config) -> None:
        self.handled = fork.RawValue("q", 0)
        # Only several processes need a lock. Threads that wait for one cost more than their jobs, and CPython does not
        # switch between them within an increment.
        self.counting: contextlib.AbstractContextManager[object] = contextlib.nullcontext()
        self.room = fork.Semaphore(MAX_UNHANDLED)
        self.records: dict[str, list[Any]] = {"ids": [], "timings": []}
        self._config = config

    def call(self, job_id: object, payload: Payload) -> None:
        if self._config["callers"]:
            self.records["timings"].append((payload["sent"], now()))
            self.room.release()
        self.records["ids"].append(job_id)
        with self.counting:
            self.handled.value = handled = self.handled.value + 1
        if handled == 1:
            say("ready")
        if self._config["reportEvery"] and handled % self._config["reportEvery"] == 0:
            say("progress")


class Workers:
    """The worker processes. Create them before any thread or connection."""

    def __init__(self, system: System, handlers: Handlers, count: int) -> None:
        def work() -> None:
            start.wait()
            try:
                system.work()
            finally:  # a worker may end with SystemExit
                self._records.put(handlers.records)

        if count > 1:
            handlers.counting = fork.Lock()
        self.start = start = fork.Event()
        self._stopping = False
        self._records = fork.SimpleQueue()
        self._processes = [fork.Process(target=work) for _ in range(count)]
        for process in self._processes:
            process.start()
        if count:
            threading.Thread(target=self._watch, daemon=True).start()

    def _watch(self) -> None:
        multiprocessing.connection.wait([process.sentinel for process in self._processes])
        if not self._stopping:
            raise RuntimeError("a worker has ended early")

    def stop(self) -> list[dict[str, list[Any]]]:
        """Stop the workers gracefully with SIGTERM, and return their records."""
        self._stopping = True
        for process in self._processes:
            process.terminate()
        records = [self._records.get() for _ in self._processes]
        for process in self._processes:
            process.join()
        return records


class Callers:
    def __init__(self, config: Config, push: Push, handlers: Handlers) -> None:
        self.pushed = 0
        self.timings: list[tuple[int, int]] = []
        self._config, self._push, self._handlers = config, push, handlers
        self._lock, self._stopping = threading.Lock(), threading.Event()
        # The threads outlast a change of the rate, because each has its own connection in Django.
        self._threads = ThreadPoolExecutor(max(config["callers"], 1))
        self._calls: list[Any] = []

    def start(self, rate: int) -> None:
        self._stopping.clear()
        started = time.monotonic()
        self._calls = [self._threads.submit(self._call, n, rate, started) for n in range(self._config["callers"])]

    def catch_up(self) -> None:
        """End the callers, and wait until what they pushed is handled."""
        self._stopping.set()
        for call in self._calls:
            call.result()
        while self._config["consume"] and self._config["callers"] and self._handlers.handled.value < self.pushed:
            time.sleep(0.001)

    def push(self, n: int) -> None:
        if self._config["consume"]:
            self._handlers.room.acquire()
        payloads, sent = self._config["payloads"], now()
        self._push(payloads[n % len(payloads)] | {"sent": sent})
        if not self._config["consume"]:
            self.timings.append((sent, now()))
        with self._lock:
            self.pushed += 1

    def _call(self, n: int, rate: int, started: float) -> None:
        """Push one job at a time. With a rate, the callers push in rotation at even intervals."""
        while not (self._stopping.wait(started + n / rate - time.monotonic()) if rate else self._stopping.is_set()):
            self.push(n)
            n += self._config["callers"]


def run(config: Config, system: System, handlers: Handlers) -> dict[str, object]:
    """Obey the commands on standard input, and return the report."""
    workers = Workers(system, handlers, system.processes if config["consume"] else 0)
    threading.excepthook = lambda failure: abort(failure.exc_value)
    with system.pusher() as push:
        callers = Callers(config, push, handlers)
        say("ready")
        for command in map(json.loads, sys.stdin):
            if command != "start":
                callers.catch_up()
                say("ready")
                callers.start(command)
                continue
            workers.start.set()
            if config["callers"]:
                callers.push(0)
                callers.catch_up()  # a Django worker takes a second to start, which should not leave a backlog
                callers.start(config["rate"])
        callers.catch_up()
    records = workers.stop()
    ids, timings = ([item for r in records for item in r[key]] for key in ("ids", "timings"))
    counts = {"pushed": callers.pushed, "handled": len(ids), "distinct": len(set(ids))}
    return {**counts, "timings": callers.timings + timings}


def abort(error: BaseException | None) -> None:
    """End the program without waiting for its threads and workers."""
    traceback.print_exception(error)
    for process in multiprocessing.active_children():
        process.kill()
    os._exit(1)


def main() -> None:
    config: Config = json.loads(sys.stdin.readline())
    handlers = Handlers(config)
    system = open_system(config, handlers.call)
    if config["install"]:
        system.install()
        say("ready")
        sys.stdin.read()
        return
    try:
        print(json.dumps(run(config, system, handlers)))
    except Exception as error:
        abort(error)


if __name__ == "__main__":
    main()
