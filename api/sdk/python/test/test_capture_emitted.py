"""Emitted values in unit tests, which need no server."""

import asyncio
import contextlib
import contextvars
import itertools
import math
import threading
import unittest
from collections.abc import Iterable, Iterator
from unittest import mock

import httpx

from regent import AsyncRegent, DeadLetter, EmittedItem, JobFailed, Message, Regent, astep, emit, job_reference, step
from regent._tasks._emit_sender import Emitter
from regent._tasks._journal_link import Link
from regent.testing import capture

URL = "http://localhost"


def describe(items: Iterable[EmittedItem]) -> list[tuple[str | None, object]]:
    return [(i.step, "retracted" if i.retracted else "truncated" if i.truncated else i.value) for i in items]


class CapturedValues(unittest.TestCase):
    def setUp(self) -> None:
        self.regent = self.enterContext(Regent(URL))
        self.jobs = self.enterContext(capture(self.regent))

    def test_a_new_run_retracts_the_values_of_a_job_without_steps(self) -> None:
        runs = itertools.count(1)

        @self.regent.task("answers")
        def answer(_: int) -> None:
            if next(runs) == 1:
                emit("a")
                raise DeadLetter("no")

        job = answer.enqueue(0)
        [item] = job.emitted()  # it runs the job
        self.assertEqual((item.step, item.value, job.status().state), (None, "a", "dead_letter"))
        job.redrive()
        self.assertEqual(describe(job.emitted(after=item.cursor)), [(None, "retracted")])
        self.assertEqual(describe(job.emitted()), [])

    def test_repeated_and_forgotten_steps_lose_their_values(self) -> None:
        calls, names = itertools.count(1), ["a", "b", "c"]

        def work() -> None:
            if (call := next(calls)) != 3:  # the second run of b
                emit(call)
            if call == 2:
                raise OSError("it has failed")

        @self.regent.task("agent", steps=True)
        def agent(_: int) -> None:
            for name in names:
                step(name, work)
            raise DeadLetter("no")

        job = agent.enqueue(0)
        items = list(job.emitted())
        self.assertEqual(describe(items), [("a", 1), ("c", 4)])
        names.pop()
        job.redrive(from_step="b")
        self.assertEqual(describe(job.emitted(after=items[-1].cursor)), [("c", "retracted"), ("b", 5)])

    def test_only_16_mib_are_kept(self) -> None:
        @self.regent.task("large")
        def large(_: int) -> None:
            for _number in range(20):
                emit("x" * (2**20 - 2))

        self.assertEqual([item.truncated for item in large.enqueue(0).emitted()], [False] * 16 + [True])

    def test_invalid_calls(self) -> None:
        emit("outside a job")
        self.assertRaises(TypeError, emit, object())
        self.assertRaises(ValueError, emit, math.nan)
        self.assertRaises(ValueError, emit, "\ud83d")
        self.assertRaisesRegex(ValueError, "larger than 1 MiB", emit, "x" * 2**20)

        @self.regent.task("late")
        def late(_: int) -> None:
            self.context = contextvars.copy_context()

        job = late.enqueue(0)
        self.jobs.run()
        self.assertRaises(RuntimeError, self.context.run, emit, 1)
        self.assertRaisesRegex(TypeError, "after must be", list, job.emitted(after=1))  # type: ignore[arg-type]
        self.assertRaises(JobFailed, list, late.job(job_reference("late", None, "missing")).emitted())

        self.regent.task("outside", steps=True)(lambda value: emit(value)).enqueue(1)
        self.assertRaisesRegex(DeadLetter, "only inside a step", self.jobs.run)

    def test_a_thread_of_an_earlier_run_cannot_emit_into_the_next(self) -> None:
        contexts = list[contextvars.Context]()

        def work() -> None:
            contexts.append(contextvars.copy_context())
            if len(contexts) == 1:
                raise OSError("it has failed")
            self.assertRaisesRegex(RuntimeError, "has ended", contexts[0].run, emit, "stale")
            contexts[1].run(emit, "current")

        task = self.regent.task("repeated")(lambda _: work())
        call = task._call

        def call_twice(message: Message) -> object:  # as middleware that retries does
            with contextlib.suppress(OSError):
                call(message)
            return call(message)

        with mock.patch.object(task, "_call", call_twice):
            job = task.enqueue(0)
            self.jobs.run()
        self.assertEqual(describe(job.emitted()), [(None, "current")])

    def test_a_forked_process_cannot_emit(self) -> None:
        @self.regent.task("forks")
        def forks(_: int) -> None:
            with mock.patch("os.getpid", return_value=0):
                emit(1)

        forks.enqueue(0)
        self.assertRaisesRegex(RuntimeError, "forked process", self.jobs.run)


class Sending(unittest.TestCase):
    def test_a_flush_outlasts_the_attempts_at_one_request(self) -> None:
        emitter, is_closed = Emitter("a"), threading.Event()

        def responses() -> Iterator[object]:
            is_closed.wait()
            yield httpx.ConnectError("the server is restarting")
            while True:
                yield {"results": [{"status": "stored"}]}

        link = mock.Mock(Link, loop=None, **{"send.side_effect": responses(), "is_aborted.return_value": False})
        link.drive = lambda work: Link.drive(link, work)
        emitter.begin(link, {"leaseId": "lease", "offset": 0})
        emitter.add(b"1")
        emitter.close()
        is_closed.set()
        emitter.flush()
        self.assertIn(b'"values":[1]', link.send.call_args.args[0].body)


class CapturedAsyncValues(unittest.IsolatedAsyncioTestCase):
    async def test_concurrent_steps_have_their_own_values(self) -> None:
        async def count() -> None:
            for number in range(2):
                emit(number)
                await asyncio.sleep(0)

        async with AsyncRegent(URL) as regent:

            @regent.task("agent", steps=True)
            async def agent(_: int) -> None:
                await asyncio.gather(astep("a", count), astep("b", count))

            with capture(regent):
                items = [item async for item in (await agent.enqueue(0)).emitted()]
        self.assertEqual(describe(sorted(items, key=lambda i: i.step or "")), [("a", 0), ("a", 1), ("b", 0), ("b", 1)])

    async def test_the_timeout_of_a_step_does_not_cover_the_storing_of_its_values(self) -> None:
        flush = Emitter.flush_async

        async def flush_slowly(emitter: Emitter) -> None:
            await asyncio.sleep(0.02)
            await flush(emitter)

        async with AsyncRegent(URL) as regent:

            @regent.task("agent", steps=True)
            async def agent(_: int) -> None:
                await astep("a", lambda: emit(1), timeout=0.01, retry_limit=0)

            with capture(regent) as jobs, mock.patch.object(Emitter, "flush_async", flush_slowly):
                await agent.enqueue(0)
                self.assertEqual(await jobs.arun(), 1)
