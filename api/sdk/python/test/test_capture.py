"""capture and redirect, and the example that compares Regent with Celery."""

import asyncio
import contextlib
import importlib
import os
import subprocess
import sys
import unittest
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any
from unittest import mock

import psycopg
from libraries import DSN
from patience import PATIENCE, eventually
from test_tasks import Case, Email, ignore

from regent import (
    AsyncRegent,
    Delivery,
    Failure,
    Item,
    JobFailed,
    Message,
    NoOutput,
    Outgoing,
    Postpone,
    Regent,
    current_job,
)
from regent.testing import capture, drain, pushed, redirect

EXAMPLE = Path(__file__).resolve().parents[4] / "docs/examples/from-celery"


class Capture(unittest.TestCase):
    def setUp(self) -> None:
        self.regent = Regent.embed("", program="/nonexistent", migrate=True)
        self.jobs = self.enterContext(capture(self.regent))

    def test_a_function_can_acknowledge_its_job(self) -> None:
        @self.regent.task("invoice")
        def invoice(_: int, message: Message) -> None:
            with psycopg.connect(DSN) as transaction:
                self.regent.within(transaction).ack(message)

        job = invoice.enqueue(1)
        self.assertEqual((self.jobs.run(), job.status().state), (1, "completed"))

    def test_jobs_are_listed_and_run_with_those_that_they_enqueue(self) -> None:
        sent: list[Email] = []

        @self.regent.task("send")
        async def send(email: Email) -> int:
            sent.append(email)
            return email.number

        @self.regent.task("welcome")
        def welcome(user: int, language: str, *, coupon: str | None = None) -> None:
            current_job().set_progress(user)
            send.enqueue(Email(language, user), within=object())

        job, later = welcome.enqueue(7, "de"), welcome.using(delay=5, priority="low").enqueue(8, "en")
        self.assertEqual([j.arguments for j in self.jobs.of(welcome)][:1], [{"user": 7, "language": "de"}])
        self.assertEqual((self.jobs[1].task, self.jobs[1].options), (welcome, {"delay": 5, "priority": "low"}))
        self.assertRaisesRegex(TypeError, "to: expected str", send.enqueue, {"to": 7})
        self.assertEqual((self.jobs.run(), sent, later.status().state), (2, [Email("de", 7)], "scheduled"))
        self.assertEqual((job.status().state, job.status().progress), ("completed", 7))
        self.assertEqual(self.jobs.run(scheduled=True), 2)
        self.assertEqual([send.job(j.reference).wait() for j in self.jobs.of(send)], [7, 8])
        self.assertRaisesRegex(RuntimeError, "captured client", self.regent.push, "queue", Item(1))

    def test_failures_retries_and_the_hook(self) -> None:
        failures: list[Failure[Any]] = []

        @self.regent.task("t", retry_limit=1, retry_on=OSError, on_failure=failures.append)
        def run(how: str) -> Any:
            if how == "object":
                return object()
            raise {"busy": OSError(current_job().last_attempt), "bug": KeyError(), "wait": Postpone(3600)}[how]

        job = run.enqueue("busy")
        self.assertRaisesRegex(OSError, "False", self.jobs.run)
        self.assertEqual(job.status().state, "retrying")
        self.assertRaisesRegex(OSError, "True", self.jobs.run)
        self.assertEqual((self.jobs.run(), failures[0].payload, failures[0].reference), (1, "busy", job.reference))
        for how, attempts in ("busy", 2), ("bug", 1):
            with self.assertRaises(JobFailed) as caught:
                run.enqueue(how).wait()
            self.assertEqual(caught.exception.status.attempts, attempts)
        self.assertRaises(TimeoutError, run.enqueue("wait").wait)
        with self.assertLogs("regent"):
            self.assertRaises(NoOutput, run.enqueue("object").wait)

    def test_priority_order_cancellation_and_expiry(self) -> None:
        seen: list[str] = []

        def note(text: str) -> str:
            if text == "postponed":
                raise Postpone(3600)
            if text == "stops":
                self.regent.job(current_job().reference).cancel()
            seen.append(text * (1 + self.regent.canceled()))
            return text

        plain = self.regent.task("plain")(note)
        ordered = self.regent.task("ordered", order_by=lambda _: "one")(note)
        newest = self.regent.task("newest", one_run_per=lambda _: "one")(note)
        plain.enqueue("low", priority="low")
        ordered.enqueue_many(["first", "postponed", "behind"])
        replaced, _ = newest.enqueue_many(["old", "new"])
        plain.enqueue("high", priority="high")
        plain.enqueue("stops")
        self.assertEqual(plain.enqueue("canceled").cancel().state, "canceled")
        expired = plain.enqueue("expired", expires_at=datetime.now(UTC))
        self.jobs.run()
        self.assertEqual(seen, ["high", "first", "new", "stopsstops", "low"])
        self.assertEqual((replaced.wait(), expired.status().expired), ("new", True))

    def test_no_attempt_starts_after_the_expiry(self) -> None:
        @self.regent.task("code", expires=90)
        def send(seconds: int) -> None:
            clock.now.return_value += timedelta(seconds=seconds)
            raise OSError("no signal")

        clock = self.enterContext(mock.patch("regent.testing._captured_job.datetime"))
        clock.now.return_value = datetime.now(UTC) - timedelta(hours=1)
        slow = send.enqueue(60)
        self.assertRaises(JobFailed, slow.wait)
        self.assertEqual(slow.status().attempts, 2)
        neglected = send.enqueue(0)
        self.assertRaises(OSError, self.jobs.run)
        clock.now.return_value += timedelta(seconds=90)
        self.jobs.run()
        self.assertEqual(neglected.status().state, "dead_letter")

    def test_asyncio_and_middleware(self) -> None:
        events: list[str] = []

        @contextlib.contextmanager
        def sign(messages: list[Outgoing]) -> Iterator[None]:
            messages[0].headers["by"] = "me"
            yield

        def note(delivery: Delivery) -> Any:
            events.append(delivery.messages[0].headers["by"])
            return contextlib.nullcontext()

        regent = AsyncRegent.embed("", program="/nonexistent", push_middleware=[sign], handler_middleware=[note])
        plain = regent.task("plain")(lambda n: n + 1)

        @regent.task("parent")
        async def parent() -> int:
            result: int = await (await plain.enqueue(1)).wait()
            return result

        async def main() -> int:
            with capture(regent) as jobs:
                job = await parent.enqueue()
                self.assertRaisesRegex(RuntimeError, "arun", jobs.run)
                self.assertEqual(await jobs.arun(), 1)
                return await job.wait()

        self.assertEqual((asyncio.run(main()), events), (2, ["me", "me"]))


class Redirect(Case):
    def test_tasks_use_the_other_server_until_the_block_ends(self) -> None:
        blocking, awaitable = Regent.embed("", program="/nonexistent"), AsyncRegent.embed("", program="/nonexistent")
        task, twin = blocking.task(self.name)(ignore), awaitable.task(self.name)(ignore)
        values = blocking.kv("redirected")
        for target in self.regent, self.enterContext(Regent.embed(DSN)):
            with redirect(blocking, target), redirect(awaitable, target):
                job = task.enqueue(1)
                asyncio.run(twin.enqueue(2))
                self.assertEqual((drain(blocking, task), job.status().state, values.get("a")), (2, "completed", None))
        self.assertEqual(len(pushed(self.regent, self.name)), 4)
        self.assertRaisesRegex(RuntimeError, "nonexistent", task.enqueue, 1)


class Example(Case):
    def test_its_unit_test(self) -> None:
        path = os.pathsep.join([str(EXAMPLE), *map(os.path.abspath, sys.path)])
        command = [sys.executable, "-Bm", "unittest"]
        environment = os.environ | {"PYTHONPATH": path, "REGENT_URL": ""}
        done = subprocess.run(command, cwd=EXAMPLE / "regent", env=environment, capture_output=True, text=True)
        self.assertRegex(done.stderr, "Ran 1 test.*\n\nOK")

    def test_with_a_server(self) -> None:
        self.enterContext(mock.patch.object(sys, "path", [str(EXAMPLE), str(EXAMPLE / "regent"), *sys.path]))
        app = importlib.import_module("statements")
        errors: dict[int, list[Exception]] = {7: [ConnectionError("busy")], 8: [ValueError("no address")]}
        mailed: list[int] = []

        def mail(customer: int, pages: list[str]) -> None:
            if errors[customer]:
                raise errors[customer].pop()
            mailed.append(customer)

        alert = self.enterContext(mock.patch.multiple("services", mail=mail, alert=mock.DEFAULT))["alert"]
        job = app.send_statement.using(delay=0).enqueue(7, "de")
        with app.regent, self.assertLogs("regent"), self.working(app.regent):
            eventually(lambda: not errors[7] and self.regent.schedules("statements").list())
            self.regent.schedules("statements").fire("cron")
            eventually(lambda: alert.called)
            job.retry()
            job.wait(PATIENCE)
            self.assertEqual(job.status().progress, {"done": 2, "total": 2})
        alert.assert_called_once_with(8, "ValueError: no address")
        self.assertIn(7, mailed)

    def test_it_has_no_more_lines_than_with_celery(self) -> None:
        def lines(name: str) -> int:
            return sum(
                bool(line.strip()) for path in (EXAMPLE / name).glob("*.py") for line in path.read_text().split("\n")
            )

        self.assertLessEqual(lines("regent"), lines("celery"))
        page = (EXAMPLE.parents[1] / "start/from-celery.md").read_text()
        self.assertRegex(page, rf"{lines('regent')} lines with Regent and {lines('celery')} with Celery")
