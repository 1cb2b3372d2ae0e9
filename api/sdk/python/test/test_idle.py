"""What idle tasks cost, and what a blocked event loop may not lose. Runs against the server at REGENT_URL."""

import asyncio
import contextlib
import os
import threading
import time
import unittest
from collections.abc import Callable, Iterator
from typing import Any
from unittest import mock

import httpx
from patience import PATIENCE, eventually

from regent import AsyncRegent, Item, JobFailed, Regent
from regent._worker._own_ack import dispatchers

URL = os.environ["REGENT_URL"]


def echo(n: int) -> int:
    return n


async def echo_async(n: int) -> int:
    return n


class Idle(unittest.TestCase):
    def setUp(self) -> None:
        self.regent, self.paths, self.refuses_waits = self.enterContext(Regent(URL)), list[str](), False
        send, send_async = httpx.Client.send, httpx.AsyncClient.send

        def note(request: httpx.Request) -> httpx.Response | None:
            self.paths.append(request.url.path)
            return httpx.Response(404, json={}) if self.refuses_waits and request.url.path == "/api/v1/wait" else None

        def blocking(client: httpx.Client, request: httpx.Request, **options: Any) -> httpx.Response:
            return note(request) or send(client, request, **options)

        async def awaitable(client: httpx.AsyncClient, request: httpx.Request, **options: Any) -> httpx.Response:
            return note(request) or await send_async(client, request, **options)

        self.enterContext(mock.patch("httpx.Client.send", blocking))
        self.enterContext(mock.patch("httpx.AsyncClient.send", awaitable))

    def count(self, part: str) -> int:
        return sum(part in path for path in self.paths)

    def task(self, name: str, function: Callable[[int], Any], **options: Any) -> Any:
        return self.regent.task(f"{self.id()}.{name}", retry_limit=0, **options)(function)

    @contextlib.contextmanager
    def working(self, tasks: list[Any], asynchronous: bool = False) -> Iterator[None]:
        stop: Any = threading.Event()

        def run(client: Any) -> Any:
            worker = client.worker()
            for task in tasks:
                worker.add(task, wait=0.05)
            return worker.run(stop=stop, no_signals=True)

        async def main() -> None:
            async with AsyncRegent(URL) as client:
                await run(client)

        thread = threading.Thread(target=lambda: asyncio.run(main()) if asynchronous else run(self.regent))
        thread.start()
        try:
            yield
        finally:
            stop.set()
            thread.join()

    def a_wait_has_no_pops(self) -> bool:
        pops, waits = self.count("/pop/"), self.count("/v1/wait")
        eventually(lambda: self.count("/v1/wait") >= waits + 2)
        return self.count("/pop/") == pops

    def test_idle_tasks_share_one_request(self) -> None:
        tasks = [self.task("plain", echo), self.task("async", echo_async), self.task("newest", echo, one_run_per=str)]
        for asynchronous in False, True:
            with self.subTest(asynchronous=asynchronous), self.working(tasks, asynchronous):
                eventually(self.a_wait_has_no_pops)
                self.assertEqual([job.wait(PATIENCE) for job in [task.enqueue(7) for task in tasks]], [7, 7, 7])

    def test_they_pop_if_a_proxy_refuses_the_wait(self) -> None:
        tasks, self.refuses_waits = [self.task("first", echo), self.task("second", echo)], True
        with self.working(tasks):
            eventually(lambda: self.count("/v1/wait"))
            self.assertEqual([task.enqueue(7).wait(PATIENCE) for task in tasks], [7, 7])
        self.assertEqual(self.count("/v1/wait"), 1)

    def test_a_wait_that_blocks_the_event_loop_of_its_job_fails(self) -> None:
        async def parent(n: int) -> Any:
            return children.enqueue(n).wait(PATIENCE)

        children, parents = self.task("child", echo), self.task("parent", parent)
        with (
            mock.patch("regent._tasks._blocking_wait.STUCK_TIME", 0.1),
            self.assertLogs("regent") as logs,
            self.working([children, parents], asynchronous=True),
            self.assertRaisesRegex(JobFailed, "wait blocks the event loop .* asyncio.to_thread"),
        ):
            parents.enqueue(1).wait(2 * PATIENCE)
        self.assertIn("blocks a worker's event loop", str(logs.output))

    def test_a_pop_that_is_answered_while_the_loop_is_blocked_after_a_stop_is_released(self) -> None:
        self.regent.push(self.id(), Item(1))

        async def main() -> None:
            stop = asyncio.Event()

            async def delay(response: httpx.Response) -> None:
                if "/pop/" in response.url.path:
                    await response.aread()
                    stop.set()
                    [dispatcher] = [each for each in dispatchers.copy() if each._worker.options.stop is stop]
                    dispatcher._worker.stop_requested()  # it would otherwise notice the stop a little later
                    time.sleep(0.3)
                    for _ in range(3):  # httpx needs several turns to read a response
                        await asyncio.sleep(0)

            async with AsyncRegent(URL) as client:
                client.rest.get_async_httpx_client().event_hooks["response"].append(delay)
                await client.consume(self.id(), print, stop=stop, lease=3600)

        asyncio.run(main())
        self.assertEqual(self.count("/ack"), 1)
