"""Handlers that exit, hang or block the event loop, and messages that must run alone."""

import asyncio
import contextlib
import multiprocessing
import os
import pickle
import signal
import socket
import subprocess
import sys
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any
from unittest import mock

from consumers import URL, QuietTest, dead_letters, drain_with, eventually, query, regent
from patience import SLOWDOWN

from regent import AsyncRegent, HandlersAbandoned, Item, Message, Regent
from regent._worker._alone import process_gate
from regent.testing import drain, drain_batch


def holders(queue: str, group: str) -> list[str]:
    [listing] = query("SELECT queen.list_partitions_v1(%s, %s)", queue, group)
    return [p["worker"] for p in listing["partitions"] if p.get("worker")]


class Fatal(BaseException):
    pass


class Exits(QuietTest):
    def ways(self, action: Callable[[], object]) -> list[tuple[type, Any, Any]]:
        async def asynchronous(_: Message) -> None:
            await asyncio.sleep(0)
            action()

        async def in_group(m: Message) -> None:
            async with asyncio.TaskGroup() as group:
                group.create_task(asynchronous(m))

        return [
            (Regent, lambda _: action(), {}),
            (AsyncRegent, asynchronous, {}),
            (AsyncRegent, asynchronous, {"timeout": 60}),
            (Regent, lambda _: action(), {"timeout": 60}),
            (Regent, asynchronous, {}),
            (AsyncRegent, in_group, {}),
        ]

    def check(self, name: str, ways: list[tuple[type, Any, Any]], raised: type[BaseException], failures: int) -> None:
        for i, (kind, handle, options) in enumerate(ways):
            with self.subTest(name, way=i):
                self.configure(queue := f"{self.queue} {name} {i}")
                regent.push(queue, Item(1), Item(2))
                with self.assertRaises(raised):
                    drain_with(kind, queue, handle, on_error=lambda *_: None, **options)
                self.assertEqual(len(dead_letters(queue)), failures)
                self.assertEqual(drain(regent, queue, id), 2 - failures)

    def test_an_exit_is_a_failure_and_ends_consume(self) -> None:
        def fatal() -> None:
            raise Fatal

        def without_a_signal() -> None:
            raise KeyboardInterrupt

        self.check("exit", self.ways(sys.exit), SystemExit, 1)
        self.check("keyboard", self.ways(without_a_signal), KeyboardInterrupt, 1)
        self.check("other", self.ways(fatal)[:2], Fatal, 1)

    def test_a_failure_in_a_task_group_does_not_end_consume(self) -> None:
        self.configure(self.queue)
        regent.push(self.queue, Item(1), Item(2))
        kind, handle, _ = self.ways(lambda: 1 / 0)[-1]
        drain_with(kind, self.queue, handle, on_error=lambda *_: None)
        self.assertEqual(len(dead_letters(self.queue)), 2)

    def test_an_exit_in_a_batch_is_traced_to_its_message(self) -> None:
        self.configure(self.queue)
        regent.push(self.queue, Item(1), Item(2), Item(3))
        for _ in range(2):
            with self.assertRaises(SystemExit):
                drain_batch(regent, self.queue, lambda batch: 2 in [m.value for m in batch] and sys.exit(7))
        self.assertEqual((dead_letters(self.queue), drain(regent, self.queue, id)), (["SystemExit: 7"], 1))

    def test_an_interrupt_is_no_failure(self) -> None:
        def interrupt() -> None:
            send(signal.default_int_handler)

        async def interrupted_runner() -> None:
            signal.raise_signal(signal.SIGINT)
            await asyncio.Event().wait()

        def uninstalls_itself(*_: object) -> None:
            signal.signal(signal.SIGUSR1, signal.SIG_IGN)
            sys.exit()

        def deletes_its_arguments(number: int, frame: object) -> None:
            del number, frame
            sys.exit()

        def exit_after_interrupt() -> None:
            try:
                interrupt()
            except KeyboardInterrupt:
                sys.exit()

        def send(handler: Any) -> None:
            signal.signal(signal.SIGUSR1, handler)
            signal.raise_signal(signal.SIGUSR1)

        self.addCleanup(signal.signal, signal.SIGUSR1, signal.SIG_DFL)
        self.addCleanup(signal.signal, signal.SIGINT, signal.signal(signal.SIGINT, signal.default_int_handler))
        in_main_thread = [self.ways(interrupt)[i] for i in (0, 1, 2, 5)]
        self.check("keyboard", in_main_thread, KeyboardInterrupt, 0)
        self.check("runner", self.ways(lambda: asyncio.run(interrupted_runner()))[:1], KeyboardInterrupt, 0)
        self.check("converted", self.ways(exit_after_interrupt)[:1], SystemExit, 0)
        self.check("uninstalled", self.ways(lambda: send(uninstalls_itself))[:3], SystemExit, 0)
        self.check("deleted", self.ways(lambda: send(deletes_its_arguments))[:1], SystemExit, 0)


HANGING_PROGRAM = """
import asyncio, sys, threading
from regent import AsyncRegent, Regent

url, queue, way = sys.argv[1:]

def hang_in_thread():
    threading.Event().wait()

async def hang_in_task():
    while True:
        try:
            await asyncio.sleep(3600)
        except BaseException:
            pass

async def handle(m):
    await (sync_to_async(hang_in_thread)() if way == "django" else hang_in_task())

options = dict(timeout=2 if way == "django" else 0.05, grace=0.05, max_abandoned=1, wait=0.02)
if way == "django":
    import django.db
    from asgiref.sync import sync_to_async
    django.conf.settings.configure()
if way == "synchronous":
    Regent(url).consume(queue, handle, **options)
elif way == "own loop":
    asyncio.new_event_loop().run_until_complete(AsyncRegent(url).consume(queue, handle, **options))
else:
    asyncio.run(AsyncRegent(url).consume(queue, handle, **options))
"""


class Hangs(QuietTest):
    def test_the_process_shows_the_error_and_ends(self) -> None:
        for way in ("asyncio.run", "own loop", "synchronous", "django"):
            with self.subTest(way):
                self.configure(queue := self.queue + way)
                regent.push(queue, Item(1, "a", "i"))
                command = [sys.executable, "-c", HANGING_PROGRAM, URL, queue, way]
                ended = subprocess.run(command, capture_output=True, text=True, timeout=120)
                self.assertEqual(
                    (ended.returncode, ended.stderr.splitlines()[-1]),
                    (
                        1,
                        "regent.HandlersAbandoned: abandoned handlers are still running, so end the process:"
                        ' message "i" of partition "a"',
                    ),
                )
                self.assertIn(
                    "in hang_in_thread" if way == "django" else "in hang_in_task", dead_letters(queue, "stack")[0]
                )

    def test_a_handler_that_ends_after_consume_causes_nothing(self) -> None:
        def plain(_: Message) -> None:
            threads.append(threading.current_thread())
            resume.wait()
            sys.exit()

        async def asynchronous(_: Message) -> None:
            tasks.append(asyncio.current_task())
            while not resume.is_set():
                with contextlib.suppress(asyncio.CancelledError):
                    await asyncio.sleep(0.01)
            raise KeyError

        async def run() -> None:
            async with AsyncRegent(URL) as client:
                with self.assertRaises(HandlersAbandoned):
                    await client.consume(self.queue, asynchronous, group="async", **options)
            resume.set()
            await tasks[0]

        threads: list[threading.Thread] = []
        tasks: list[Any] = []
        resume = threading.Event()
        options: Any = {"timeout": 0.05, "grace": 0, "max_abandoned": 1, "wait": 0.02}
        regent.push(self.queue, Item(1))
        with self.assertNoLogs(level="WARNING"):
            with self.assertRaises(HandlersAbandoned) as raised:
                regent.consume(self.queue, plain, **options)
            asyncio.run(run())
            threads[0].join()
        self.assertEqual([m.data for m in pickle.loads(pickle.dumps(raised.exception)).messages], [1])

    def test_a_long_stack_keeps_the_innermost_frames_of_every_cause(self) -> None:
        def descend(depth: int, bottom: Callable[[], object]) -> None:
            (lambda: descend(depth - 1, bottom) if depth else bottom())()

        def first_place() -> None:
            raise KeyError("\0\ud800" + "x" * 50_000)

        def second_place() -> None:
            try:
                descend(100, first_place)
            except KeyError as error:
                raise ValueError("y" * 50_000) from error

        self.configure(self.queue)
        regent.push(self.queue, Item(1))
        drain(regent, self.queue, lambda _: descend(100, second_place), on_error=lambda *_: None)
        self.assertRegex(
            dead_letters(self.queue, "stack")[0], "(?s)in first_place.*KeyError.*in second_place.*ValueError"
        )


class Starts(QuietTest):
    def test_a_handler_that_blocks_the_event_loop_lets_no_other_start_after_a_pause(self) -> None:
        async def handle(m: Message) -> None:
            started.append(m.value)
            regent.queue(self.queue).pause()
            time.sleep(0.6)

        async def run() -> None:
            async with AsyncRegent(URL) as client:
                stop = asyncio.Event()
                task = asyncio.create_task(client.consume(self.queue, handle, group="g", concurrency=3, stop=stop))
                await asyncio.to_thread(eventually, lambda: started and not holders(self.queue, "g"))
                stop.set()
                await task

        started: list[int] = []
        regent.push(self.queue, *(Item(n, f"p{n}") for n in range(3)))
        asyncio.run(run())
        self.assertEqual(len(started), 1)

    def test_a_batch_makes_progress_although_the_event_loop_is_always_blocked(self) -> None:
        async def block() -> None:
            while True:
                time.sleep(0.03)
                await asyncio.sleep(0)

        async def handle(m: Message) -> None:
            started.append(m.value)
            if m.value == 0:
                blockers.append(asyncio.create_task(block()))
                await asyncio.sleep(0.1)
            else:
                blockers[0].cancel()

        started: list[int] = []
        blockers: list[asyncio.Task[None]] = []
        regent.push(self.queue, Item(0), Item(1))
        for constant in ("_controls.HOLD_TIME", "_calls.HOLD_TIME", "_controls._TICK"):  # the real ones take minutes
            self.enterContext(mock.patch(f"regent._worker.{constant}", 0.01))
        drain_with(AsyncRegent, self.queue, handle, give_up_after=60)
        self.assertEqual(started, [0, 1])

    def test_a_suspect_runs_alone_among_all_threads_but_holds_up_no_forked_child(self) -> None:
        def child() -> None:
            expected = [f"{socket.gethostname()}:{os.getpid()}"]
            drain(regent, forked, lambda _: self.assertEqual(holders(forked, "g"), expected), group="g")

        def running(m: Message) -> None:
            events.append(f"start {m.value}")
            resume.wait()
            events.append(f"end {m.value}")

        async def suspect(_: Message) -> None:
            events.append("start suspect")
            await asyncio.sleep(0.2 * SLOWDOWN)
            events.append("end suspect")

        events: list[str] = []
        resume, other, forked = threading.Event(), self.queue + " other", self.queue + " forked"
        self.configure(self.queue, '{"maxDeliveries": 2}')
        for queue in (self.queue, other, other, forked):
            regent.push(queue, Item("other"))
        [lease] = query("SELECT lease_id FROM queen.pop_v1(%s, 1, 'g')", self.queue)
        query("UPDATE queen.log_consumers SET lease_expires_at = now() WHERE worker_id = %s RETURNING ''", str(lease))
        with ThreadPoolExecutor() as threads:
            try:
                results = [threads.submit(drain, regent, other, running)]
                eventually(lambda: events)
                results.append(threads.submit(drain_with, AsyncRegent, self.queue, suspect, group="g"))
                eventually(lambda: process_gate().suspects)
                process = multiprocessing.get_context("fork").Process(target=child, daemon=True)
                process.start()
                process.join(60)
            finally:
                resume.set()
        self.assertEqual((process.exitcode, [result.result() for result in results]), (0, [2, 1]))
        self.assertEqual(
            events, [f"{what} {who}" for who in ("other", "suspect", "other") for what in ("start", "end")]
        )

    def test_a_stream_names_the_holder_of_its_cycle(self) -> None:
        regent.push(self.queue, Item(1))
        self.assertTrue(regent.stream("named", self.queue).next())
        self.assertEqual(holders(self.queue, "streams.named"), [f"{socket.gethostname()}:{os.getpid()}"])
