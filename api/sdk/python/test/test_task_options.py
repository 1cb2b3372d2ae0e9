"""Selective retries, cron, unique jobs, expiry, many jobs at once and progress, against the server at REGENT_URL."""

import asyncio
import contextlib
import functools
import json
import os
import threading
import time
import tracemalloc
import unittest
from collections.abc import AsyncIterator, Callable, Iterator
from datetime import UTC, datetime, timedelta
from typing import Any
from unittest import mock

import httpx
import psycopg
from job_details import details
from patience import PATIENCE, eventually
from test_tasks import URL, Case, ignore

from regent import (
    AsyncRegent,
    Item,
    JobFailed,
    Message,
    Postpone,
    Regent,
    RegentError,
    RetryAfter,
    current_job,
    within_async,
)
from regent._worker._lease import Lease
from regent.testing import capture, drain, pushed


class Retries(Case):
    def test_only_listed_errors_are_retried(self) -> None:
        regent = self.regent
        errors = {"listed": ConnectionError(), "other": KeyError(), "after": RetryAfter(0), "postpone": Postpone(0)}
        calls: list[str] = []

        def run(what: str) -> int:
            calls.append(what)
            if calls.count(what) == 1:
                raise errors[what]
            return regent.current_job().attempt

        def hang(_: None) -> None:
            eventually(regent.canceled)

        task = regent.task(self.name, retry_on=(OSError,), backoff=0)(run)
        slow = regent.task(f"{self.name} slow", retry_on=KeyError, timeout=0.01)(hang)
        broken = regent.task(f"{self.name} broken", retry_on=lambda error: error.status, backoff=0, retry_limit=1)
        jobs = [*task.enqueue_many(errors.keys()), slow.enqueue(None), broken(lambda _: 1 / 0).enqueue(None)]
        with self.assertLogs("regent") as logs, self.working():
            eventually(lambda: all(job.status().finished_at for job in jobs))
        found = [(status.state, status.attempts) for status in (job.status() for job in jobs)]
        retried, dead = ("completed", 2), ("dead_letter", 1)
        self.assertEqual(found, [retried, dead, retried, ("completed", 1), dead, ("dead_letter", 2)])
        self.assertEqual(sum("failed for good" in line for line in logs.output), 3)

    def test_the_names_of_celery_are_answered_with_those_of_regent(self) -> None:
        task: Any = self.regent.task(self.name)(ignore)
        define: Any = self.regent.task
        self.assertRaisesRegex(TypeError, "'max_retries'.*retry_limit", lambda: define("x", max_retries=3)(ignore))
        self.assertRaisesRegex(TypeError, "'countdown'.*use delay", task.enqueue, 1, countdown=5)
        self.assertRaisesRegex(TypeError, "'eta'.*use at", task.using, eta=5)
        self.assertRaisesRegex(AttributeError, "'delay'.*use enqueue", lambda: task.delay(1))
        self.assertFalse(hasattr(task, "other"))

    def test_max_backoff_also_limits_the_first_delay(self) -> None:
        for i, options in enumerate(list[Any]([{"max_backoff": 2}, {"max_backoff": timedelta(minutes=10)}])):
            self.regent.task(f"{self.name} {i}", **options)(ignore).enqueue(1)
        sql = (
            "SELECT retry_backoff_ms, retry_backoff_max_ms FROM queen.queues WHERE starts_with(name, %s) ORDER BY name"
        )
        self.assertEqual(self.database.execute(sql, [self.name]).fetchall(), [(2000, 2000), (5000, 600_000)])


class Periodic(Case):
    def test_the_schedule_follows_the_definition(self) -> None:
        schedules, days = self.regent.schedules(self.name), list[int]()

        def clean_up(age: int = 30) -> None:
            days.append(age)

        for arguments in False, True:
            client: Any = self.enterContext(Regent(URL))
            options = {"cron": "0 6 1 1 *", "timezone": "Europe/Berlin", "unique": True, "arguments": arguments}
            task = client.task(self.name, **options)(clean_up)
            with self.working(client):
                eventually(lambda arguments=arguments: (s := schedules.get("cron")) and (s.payload == {}) == arguments)  # type: ignore[misc]
            self.assertEqual([(s.cron, s.timezone) for s in schedules.list()], [("0 6 1 1 *", "Europe/Berlin")])
            schedules.fire("cron")
            job = task.enqueue() if arguments else task.enqueue(30)
            self.assertTrue(job.duplicate)
            with self.working(client):
                job.wait(PATIENCE)
        self.assertEqual(days, [30, 30])
        self.regent.task(self.name)(clean_up)
        with self.working():
            eventually(lambda: not schedules.list())

    def test_a_schedule_that_is_set_at_run_time_has_the_rules_of_its_task(self) -> None:
        @self.regent.task(self.name, unique=True, expires=3600, one_run_per=lambda account: account)
        def report(account: int, language: str = "en") -> str:
            return f"{account} {language}"

        for account in 7, 8:
            report.set_schedule(str(account), "0 6 29 2 *", args=[account], kwargs={"language": "de"})
            self.regent.schedules(self.name).fire(str(account))
        self.assertRaisesRegex(RegentError, "unique", self.regent.schedules(self.name).fire, "7")
        job = report.enqueue(7, "de")
        eventually(lambda: len(pushed(self.regent, self.name)) >= 2)  # fire only sets a timer
        self.assertEqual([m.partition for m in pushed(self.regent, self.name)], ["7", "8"])
        self.assertIsNotNone(job.status().expires_at)
        self.assertEqual((job.duplicate, drain(self.regent, report), job.wait(0)), (True, 2, "7 de"))
        self.assertRaisesRegex(TypeError, "expected int", report.set_schedule, "a", "@daily", args=["7"])
        self.assertRaisesRegex(TypeError, "delay", report.using(delay=1).set_schedule, "a", "@daily", args=[7])
        self.assertRaisesRegex(ValueError, "belongs", report.set_schedule, "cron", "@daily", args=[7])

    def test_a_schedule_leaves_out_what_a_decorator_supplies(self) -> None:
        def run(db: str, account: int, language: str = "en") -> None:
            seen.append(f"{db} {account} {language}")

        seen = list[str]()
        wrapper: Any = functools.wraps(run)(lambda *args, **kwargs: run("db", *args, **kwargs))
        report = self.regent.task(self.name, supplied=["db"], order_by=lambda account: account)(wrapper)
        calls: Any = {"a": ([7], {}), "b": ([8, "de"], {}), "c": ([], {"account": 9})}
        for name, (args, kwargs) in calls.items():
            report.set_schedule(name, "0 6 29 2 *", args=args, kwargs=kwargs)
            self.regent.schedules(self.name).fire(name)
        eventually(lambda: len(pushed(self.regent, self.name)) >= 3)
        self.assertCountEqual([m.partition for m in pushed(self.regent, self.name)], ["7", "8", "9"])
        drain(self.regent, report)
        self.assertCountEqual(seen, ["db 7 en", "db 8 de", "db 9 en"])
        self.assertRaisesRegex(TypeError, "supplies 'db'", report.set_schedule, "d", "@daily", kwargs={"db": ""})

    def test_mistakes(self) -> None:
        def payload(user: int) -> None: ...
        def arguments(user: int, language: str) -> None: ...
        def nothing(_: None) -> None: ...

        for function in list[Any]([payload, arguments, lambda user: None]):
            self.assertRaisesRegex(TypeError, "give user a default", self.regent.task("t", cron="@daily"), function)
        self.regent.task(self.name, cron="61 * * * *")(nothing)
        self.assertRaisesRegex(RegentError, "cron", self.regent.work)


class Jobs(Case):
    def check_duplicates(self, run: Any) -> None:
        @self.regent.task(self.name, unique=True, retry_limit=0)
        def export(user: int, columns: set[str]) -> float:
            return 1 / user

        keyed = self.regent.task(f"{self.name} keyed", unique=lambda user: user % 2)(ignore)
        plain = self.regent.task(f"{self.name} plain")(ignore)
        first = export.using(delay=3600).enqueue(1, {"a", "b"})
        again = export.enqueue(columns={"b", "a"}, user=1)
        self.assertEqual((first.duplicate, again.duplicate, again.status().state), (False, True, "scheduled"))
        again.cancel()
        for user, state in (1, "completed"), (1, "completed"), (0, "dead_letter"), (0, "dead_letter"):
            job = export.enqueue(user, {"a", "b"})
            with contextlib.suppress(ZeroDivisionError):
                run(export)
            self.assertEqual((job.duplicate, job.status().state), (False, state))
        jobs = [keyed.enqueue(1), keyed.enqueue(3), keyed.enqueue(3, unique_key="own"), keyed.enqueue(4)]
        self.assertEqual([job.duplicate for job in jobs], [False, True, False, False])
        for options in list[Any]([{"unique_key": "k"}, {"id": "now"}, {"id": "later", "delay": 3600}]):
            self.assertEqual([plain.enqueue(n, **options).duplicate for n in (1, 2)], [False, True], options)

    def test_duplicates(self) -> None:
        with self.assertLogs("regent"):
            self.check_duplicates(lambda task: drain(self.regent, task))

    def test_duplicates_are_the_same_without_a_server(self) -> None:
        with capture(self.regent) as jobs:
            self.check_duplicates(lambda _: jobs.run())

    def test_duplicates_in_a_transaction(self) -> None:
        task = self.regent.task(self.name)(ignore).using(within=self.database)
        with self.database.transaction():
            for options in list[Any]([{"unique_key": "k"}, {"id": "now"}, {"id": "later", "delay": 3600}]):
                self.assertEqual([task.enqueue(n, **options).duplicate for n in (1, 2)], [False, True], options)

    def test_the_status_in_a_transaction_has_the_expiry(self) -> None:
        with self.database.transaction():
            task = self.regent.task(self.name)(ignore)
            job = task.enqueue(1, within=self.database, expires_at=datetime(2020, 1, 1, tzinfo=UTC))
            status = self.regent.within(self.database).job_status(job.reference)
        self.assertEqual((status.expired, status.expires_at), (True, datetime(2020, 1, 1, tzinfo=UTC)))

    def test_a_lost_response_makes_no_duplicate(self) -> None:
        lost: list[None] = []

        def respond(request: httpx.Request) -> httpx.Response | None:
            if request.url.path != "/api/v1/jobs" or lost:
                return None
            lost.append(None)
            httpx.post(request.url, json=json.loads(request.content), timeout=PATIENCE)
            return httpx.Response(502)

        self.intercept(respond)
        jobs = self.regent.task(self.name, unique=True)(ignore).enqueue_many([1, 2, 1])
        self.assertEqual(
            ([job.duplicate for job in jobs], len(pushed(self.regent, self.name))), ([False, False, True], 2)
        )

    def test_a_missing_schema_or_function_names_the_remedy(self) -> None:
        task = self.regent.task(self.name)(ignore).using(within=self.database)
        cases = [
            ("FUNCTION queen.enqueue_v2", [1]),
            ("FUNCTION queen.enqueue_many_v2", [1, 2]),
            ("SCHEMA queen", [1]),
        ]
        for missing, payloads in cases:
            with self.subTest(missing), self.database.transaction(force_rollback=True):
                self.database.execute(f"ALTER {missing} RENAME TO missing")
                self.assertRaisesRegex(RegentError, "regent migrate up", task.enqueue_many, payloads)

    def test_the_other_calls_in_a_transaction_name_it_too(self) -> None:
        async def push() -> None:
            connection = await psycopg.AsyncConnection.connect(os.environ["DATABASE_URL"])
            async with connection, connection.transaction(force_rollback=True):
                await connection.execute("ALTER SCHEMA queen RENAME TO missing")
                await within_async(connection).push(self.name, Item(1))

        job, tx = self.regent.task(self.name)(ignore).enqueue(1), self.regent.within(self.database)
        calls: list[Callable[[], object]] = [
            lambda: tx.push(self.name, Item(1)),
            lambda: tx.job_status(job.reference),
            lambda: job.send_signal("go", within=self.database),
        ]
        for i, call in enumerate(calls):
            with self.subTest(i), self.database.transaction(force_rollback=True):
                self.database.execute("ALTER SCHEMA queen RENAME TO missing")
                self.assertRaisesRegex(RegentError, "regent migrate up", call)
        self.assertRaisesRegex(RegentError, "regent migrate up", asyncio.run, push())

    def test_sql_applies_the_rules_that_the_task_has_stored(self) -> None:
        task = self.regent.task(self.name, unique=True)(ignore)
        task.enqueue(1)
        with self.database.transaction():
            self.regent.task(f"{self.name} keyed", order_by=str)(ignore).using(within=self.database).enqueue(1)
        sql = "SELECT duplicate FROM queen.enqueue_v2(%s, '1')"
        self.assertEqual(self.database.execute(sql, [self.name]).fetchone(), (True,))
        self.assertRaisesRegex(psycopg.Error, "partition", self.database.execute, sql, [f"{self.name} keyed"])
        self.assertEqual(self.regent.timers(self.name).schedule("k", 1, delay=3600).status, "duplicate")
        task.enqueue(2, delay=3600)
        with self.database.transaction():
            [pushed] = self.regent.within(self.database).push(self.name, Item(2))
        self.assertEqual((pushed.status, self.regent.job(pushed.reference).status().state), ("duplicate", "scheduled"))

    def test_only_the_calls_of_a_task_keep_their_options(self) -> None:
        self.regent.task(self.name, order_by=str)(ignore).enqueue(1)
        self.assertRaisesRegex(RegentError, "partition is required", self.regent.push, self.name, Item(1))
        older = self.enterContext(Regent(URL)).task(self.name)(ignore)
        older.set_schedule("own", "@yearly", args=[4])
        states = [job.status().state for job in (older.enqueue(2), older.enqueue(3, delay=3600))]
        self.assertEqual(states, ["pending", "scheduled"])

    def test_the_key_default_is_a_key(self) -> None:
        task = self.regent.task(self.name, partition_by=str, partition_concurrency=1)(ignore)
        keys = "Defaulted", "Default", "Default-high-3"
        for key in keys:
            task.enqueue(key)
        for key in keys:
            self.assertEqual([job.key for job in task.jobs(key=key)], [key])

    def test_expiry(self) -> None:
        task = self.regent.task(self.name, expires=0.001)(lambda n: n)
        late, past = task.enqueue(1), task.using(expires=3600).enqueue(2, expires_at=datetime(2020, 1, 1, tzinfo=UTC))
        kept = task.enqueue(3, expires=timedelta(hours=1))
        eventually(lambda: late.status().expired)
        self.assertEqual((drain(self.regent, task), kept.wait(0), kept.status().expired), (1, 3, False))
        for job in late, past:
            self.assertRaisesRegex(JobFailed, "canceled.*expired before it started", job.wait, 0)

    def test_a_job_that_expires_inside_the_worker_does_not_start(self) -> None:
        calls: list[int] = []
        task = self.regent.task(self.name)(calls.append)
        job, has_expired = task.enqueue(1, expires=3600), Lease.has_expired

        def an_hour_later(lease: Lease, start: int, end: int) -> bool:
            sql = "UPDATE queen.log_cancellations SET expires_at = now() WHERE partition_id = %s"
            self.database.execute(sql, [lease.partition])
            with mock.patch("regent._worker._lease.time") as clock:
                clock.time.return_value, clock.monotonic.return_value = time.time() + 3601, time.monotonic() + 3601
                return has_expired(lease, start, end)

        with mock.patch.object(Lease, "has_expired", an_hour_later), self.working():
            eventually(lambda: calls or job.status().expired)
        self.assertEqual((calls, job.status().state), ([], "canceled"))


class Many(Case):
    def test_chunks_are_bounded_and_an_error_tells_what_is_stored(self) -> None:
        sizes: list[int] = []

        def respond(request: httpx.Request) -> None:
            if request.url.path == "/api/v1/jobs":
                sizes.append(len(json.loads(request.content)["jobs"]))

        @self.regent.task(self.name, order_by=lambda _: "one")
        def task(text: str) -> None: ...

        self.intercept(respond)
        self.enterContext(mock.patch.multiple("regent._tasks._bulk", _MAX_JOBS=3, _MAX_BYTES=100))
        texts = [*"abcd", "x" * 200, *"ef"]
        jobs = task.enqueue_many(iter(texts))
        self.assertEqual((sizes, [m.value for m in pushed(self.regent, self.name)]), ([3, 1, 1, 2], texts))
        self.assertEqual([details(self.regent, job.reference).offset for job in jobs], list(range(7)))
        self.assertEqual((task.enqueue_many([]), len(sizes)), ([], 4))

        refused, untyped = task.prepare("a", unique_key="\n"), task.using(headers={"a": "b"})
        cases: list[tuple[Any, Any, str]] = [
            (task, [*"abcd", 7], r"jobs\[4\]: the payload does not match"),
            (task, (untyped.prepare(text) for text in list[Any]([*"abcd", 7])), r"jobs\[4\]: the payload"),
            (task, [*"abcd", self.regent.task("other")(ignore).prepare("e")], r"jobs\[4\]: .* by task 'other'"),
            (task, [*"abcd", task.using(within=self.database).prepare("e")], r"jobs\[4\]: within applies to all"),
            (task, [*"abcd", refused], r"jobs\[4\]\.uniqueKey"),
        ]
        for target, items, text in cases:
            with self.assertRaisesRegex(Exception, text) as caught:
                target.enqueue_many(items)
            self.assertEqual([job.status().state for job in vars(caught.exception)["jobs"]], ["pending"] * 3)
        with self.assertRaises(psycopg.Error) as failed, self.database.transaction():
            task.using(within=self.database).enqueue_many([*"abcd", refused])
        self.assertIn("jobs[4]", str(failed.exception))
        self.assertEqual(len(pushed(self.regent, self.name)), 7 + 3 * len(cases))
        self.assertRaisesRegex(TypeError, "not str", task.enqueue_many, "abc")

    def test_asyncio_and_the_options_of_single_jobs(self) -> None:
        async def main() -> list[str]:
            async with AsyncRegent(URL) as regent:

                @regent.task(self.name)
                async def add(a: int, b: int) -> int:
                    await current_job().aset_progress(a)
                    return a + b

                async def items() -> AsyncIterator[Any]:
                    yield add.prepare(1, 2)
                    yield add.using(at=datetime.now(UTC)).prepare(3, 4)

                jobs = await add.using(delay=3600).enqueue_many(items())
                while not await drain(regent, add):
                    pass
                self.assertEqual((await jobs[1].wait(0), (await jobs[1].status()).progress), (7, 3))
                return [(await job.status()).state for job in jobs]

        self.assertEqual(asyncio.run(main()), ["scheduled", "completed"])

    @unittest.skipUnless(os.environ.get("REGENT_TEST_LONG") or os.environ.get("REGENT_TEST_EXPLORE"), "it is long")
    def test_200_000_jobs_need_memory_only_for_their_handles(self) -> None:
        @self.regent.task(self.name)
        def task(number: int, text: str) -> None: ...

        def items() -> Iterator[Any]:
            for number in range(200_000):
                yield task.prepare(number, f"{number:500}")

        tracemalloc.start()
        self.addCleanup(tracemalloc.stop)
        jobs = task.enqueue_many(items())
        kept, peak = tracemalloc.get_traced_memory()
        print(f"{len(jobs)} jobs: {kept / 1e6:.0f} MB of handles, and {(peak - kept) / 1e6:.1f} MB more at the peak")
        self.assertLess(peak - kept, 20e6)
        self.assertLess(kept, 400 * len(jobs), "the handles must not keep the payloads")
        self.assertEqual(self.regent.job(jobs[-1].reference).status().state, "pending")
        self.assertEqual(len({job.reference for job in jobs}), 200_000)
        self.database.execute("SELECT queen.delete_queue_v1(%s)", [self.name])


class Progress(Case):
    def test_a_tight_loop_sends_few_values_and_always_the_last(self) -> None:
        sent: list[float] = []
        seen = threading.Event()

        def respond(request: httpx.Request) -> httpx.Response | None:
            if request.url.path == "/api/v1/progress":
                sent.append(time.monotonic())
            return httpx.Response(503) if request.url.path == "/api/v1/progress" and len(sent) == 1 else None

        @self.regent.task(self.name)
        def count(_: None, message: Message) -> str:
            for done in range(5000):
                current_job().set_progress({"done": done})
            seen.wait(PATIENCE)
            current_job().set_progress(object())
            current_job().set_progress("last")
            return message.reference

        self.intercept(respond)
        job, began = count.enqueue(None), time.monotonic()
        with self.assertLogs("regent") as logs, self.working():
            eventually(lambda: job.status().progress == {"done": 4999})
            self.assertEqual((job.status().state, job.status().output), ("running", None))
            seen.set()
            self.assertEqual(count.job(job.wait(PATIENCE)).status().progress, "last")
        self.assertLessEqual(len(sent), 2 + 4 * (sent[-1] - began))
        self.assertIn("progress cannot be stored", logs.output[0])
        self.assertRaisesRegex(RuntimeError, "only while a job is running", current_job)

    def test_a_value_that_waits_for_its_turn_is_sent_before_the_ack(self) -> None:
        @self.regent.task(self.name)
        def count(_: None, message: Message) -> None:
            current_job().set_progress(1)
            eventually(lambda: count.job(message.reference).status().progress)
            current_job().set_progress(2)

        job = count.enqueue(None)
        with mock.patch("regent._worker._current_job._INTERVAL", 3600), self.working():
            job.wait(PATIENCE)
        self.assertEqual(job.status().progress, 2)

    def test_a_server_that_cannot_store_it_fails_no_job(self) -> None:
        task = self.regent.task(self.name)(lambda n: current_job().set_progress(n))
        statuses: list[int] = []
        self.intercept(lambda r: httpx.Response(statuses[-1], json={}) if r.url.path == "/api/v1/progress" else None)
        for status in 404, 500:
            statuses.append(status)
            task.enqueue_many([1, 2])
            with self.assertLogs("regent") as logs:
                self.assertEqual(drain(self.regent, task), 2)
            self.assertEqual(len(logs.output), 1)

    def test_an_output_of_another_type_breaks_neither_status_nor_wait(self) -> None:
        @self.regent.task(self.name)
        def convert(pages: int, message: Message) -> list[int] | None:
            self.regent.set_output(message, "half")
            status = convert.job(message.reference).status()
            self.assertEqual((status.output, status.progress), (None, "half"))
            return [pages] if pages else None

        jobs = convert.enqueue_many([0, 1])
        drain(self.regent, convert)
        self.assertEqual([job.wait(0) for job in jobs], [None, [1]])
