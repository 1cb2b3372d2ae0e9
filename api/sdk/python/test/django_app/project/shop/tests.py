"""The tests that a project would write. Each also shows that the earlier ones have left nothing."""

import contextlib
import copy
import dataclasses
import html
import importlib
import json
import os
import re
import subprocess
import sys
import threading
import time
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from typing import Any
from unittest import mock

from asgiref.sync import sync_to_async
from django.contrib.auth.models import Permission, User
from django.core.exceptions import ImproperlyConfigured
from django.core.management import CommandError, call_command
from django.db import IntegrityError, OperationalError, connection, connections, models, transaction
from django.test import Client, SimpleTestCase, TestCase, TransactionTestCase, override_settings
from django.test.utils import isolate_apps
from django.utils import timezone

from regent import DeadLetter, NoOutput, RegentError
from regent._django_support._django_database import connection_string
from regent.django import Backend, enqueue_many, find_job, job_of, jobs_of, options, regent, set_schedule
from regent.django._calls import declared
from regent.django.testing import run_tasks
from regent.testing import capture

from . import tasks
from .models import Note
from .tasks import (
    FRAMEWORK,
    Invoice,
    bill,
    chain,
    echo,
    flaky,
    note,
    note_async,
    once,
    refresh,
    report,
    reported,
    special,
)

exceptions, signals = (importlib.import_module(f"{FRAMEWORK}.{name}") for name in ("exceptions", "signals"))


def notes() -> list[str]:
    return list(Note.objects.order_by("id").values_list("text", flat=True))


def sql(statement: str, *arguments: object) -> Any:
    with connection.cursor() as cursor:
        cursor.execute(statement, arguments)
        return cursor.fetchone()[0]


def listen(test: Any) -> list[tuple[str, str, int]]:
    """Return a list that receives the name, status and attempts of each signal."""
    seen = []
    for name in ("enqueued", "started", "finished"):

        def receive(sender: type, task_result: Any, name: str = name, **_: object) -> None:
            seen.append((name if sender is Backend else "", task_result.status, task_result.attempts))

        signal = getattr(signals, f"task_{name}")
        signal.connect(receive)
        test.addCleanup(signal.disconnect, receive)
    return seen


class Backends(SimpleTestCase):
    def test_a_queue_is_defined_again_only_if_its_options_change(self) -> None:
        def task(retry_limit: int) -> Any:
            return Backend("other", {"OPTIONS": {"default": {"retry_limit": retry_limit}}})._queue_tasks["default"]

        self.assertIs(task(1), task(1))
        self.assertEqual([task(limit)._settings.retry_limit for limit in (2, 1)], [2, 1])


class Results(TestCase):
    def test_success(self) -> None:
        seen, result = listen(self), note.enqueue("a")
        self.assertLess(len(result.id), 64)
        for ready in (result, note.get_result(result.id)):
            self.assertEqual((ready.status, ready.args, ready.attempts, ready.started_at), ("READY", ["a"], 0, None))
        self.assertEqual(run_tasks(), 1)
        result.refresh()
        self.assertEqual((result.status, result.return_value, result.attempts), ("SUCCESSFUL", "A", 1))
        self.assertTrue(result.enqueued_at <= result.started_at == result.last_attempted_at <= result.finished_at)
        self.assertEqual(seen, [("enqueued", "READY", 0), ("started", "RUNNING", 1), ("finished", "SUCCESSFUL", 1)])

    def test_a_task_that_changes_its_argument_and_returns_nothing(self) -> None:
        result = tasks.change.enqueue({"id": 1})
        run_tasks()
        result.refresh()
        self.assertEqual((result.status, result.args, result.return_value), ("SUCCESSFUL", [{"id": 1}], None))
        self.assertTrue(result.started_at <= result.finished_at)

    def test_arguments(self) -> None:
        result = echo.enqueue((1, 2), b"\0\xc3\xa9", "100%s $1", task=None, id=2**70)
        run_tasks()
        result.refresh()
        self.assertEqual(result.return_value, [[[1, 2], "\0é", "100%s $1"], {"task": None, "id": 2**70}])
        for value, error in ((object(), TypeError), (float("nan"), ValueError)):
            self.assertRaises(error, echo.enqueue, value)
        self.assertEqual(run_tasks(), 0)

    def test_a_failure_is_not_retried_by_default(self) -> None:
        Note.objects.create(text="a")
        result = note.enqueue("a")
        with self.assertLogs("regent"), self.assertLogs(FRAMEWORK, "ERROR"):
            self.assertRaises(IntegrityError, run_tasks)
        result.refresh()
        self.assertEqual((result.status, result.attempts, run_tasks(), notes()), ("FAILED", 1, 0, ["a"]))
        self.assertIn("IntegrityError", result.errors[0].traceback)

    def test_retries(self) -> None:
        seen, result = listen(self), flaky.enqueue(2)
        for attempt in (1, 2):
            self.assertRaisesRegex(KeyError, f"attempt {attempt}", run_tasks)
            result.refresh()
            self.assertEqual((result.status, result.attempts, result.finished_at), ("READY", attempt, None))
        run_tasks()
        result.refresh()
        self.assertEqual(result.return_value, [result.id, "RUNNING", 3])
        self.assertEqual([error.exception_class for error in result.errors], [KeyError, KeyError])
        self.assertIn("in flaky", result.errors[1].traceback.splitlines()[1])
        self.assertLess(result.started_at, result.last_attempted_at)
        self.assertEqual([s for s in seen if s[0] == "finished"], [("finished", "SUCCESSFUL", 3)])

    def test_the_limit_of_an_operator_decides_which_failure_is_the_last(self) -> None:
        seen, result = listen(self), flaky.enqueue(9)
        sql("SELECT queen.configure_queue_v1('retried', %s)", json.dumps({"retryLimit": 1}))
        self.assertRaises(KeyError, run_tasks)
        with self.assertLogs(FRAMEWORK, "ERROR") as logs:
            self.assertRaises(KeyError, run_tasks)
        self.assertIn("KeyError: 'attempt 2'", logs.output[0])
        result.refresh()
        self.assertEqual((result.status, len(result.errors), seen[-1]), ("FAILED", 2, ("finished", "FAILED", 2)))

    def test_a_task_that_completes_its_own_job_has_a_result(self) -> None:
        result = tasks.note_once.enqueue("once")
        run_tasks()
        result.refresh()
        self.assertEqual(result.return_value, "ONCE")

    def test_a_task_whose_worker_dies_after_its_own_ack_has_succeeded(self) -> None:
        result = tasks.note_once.enqueue("once")
        with mock.patch("regent.django.testing.encode_result", side_effect=KeyboardInterrupt):
            self.assertRaises(KeyboardInterrupt, run_tasks)
        result.refresh()
        self.assertEqual(result.status, "RUNNING")
        sql("UPDATE queen.kv SET value = value || jsonb_build_object('pending_until', now()) RETURNING 1")
        result.refresh()
        self.assertEqual(result.status, "SUCCESSFUL")
        self.assertRaisesRegex(NoOutput, "no result has followed", getattr, result, "return_value")
        self.assertRaisesRegex(NoOutput, "no result has followed", job_of(result).wait, 0)

    def test_a_task_succeeds_without_a_result_that_cannot_be_stored(self) -> None:
        for how, text in (("object", "Unsupported type"), ("large", "64 KiB")):
            result = special.enqueue(how)
            with self.assertLogs("regent", "WARNING") as logs:
                self.assertEqual(run_tasks(), 1)
            self.assertIn(text, logs.output[0])
            result.refresh()
            self.assertEqual(result.status, "SUCCESSFUL")
            for each in result, copy.copy(result):
                self.assertRaisesRegex(NoOutput, text, getattr, each, "return_value")
        job = tasks.connect.enqueue(None)
        with self.assertLogs("regent", "WARNING"):
            self.assertEqual(run_tasks(), 1)
        self.assertRaisesRegex(NoOutput, "has completed.*object", job.wait)
        with capture(regent), self.assertLogs("regent", "WARNING"):
            self.assertRaisesRegex(NoOutput, "Unsupported type", job_of(special.enqueue("object")).wait)

    def test_a_dead_letter_is_not_retried(self) -> None:
        result = special.enqueue("dead")
        with self.assertLogs(FRAMEWORK, "ERROR"):
            self.assertRaisesRegex(DeadLetter, "no use", run_tasks)
        result.refresh()
        self.assertEqual((result.status, result.errors[0].exception_class), ("FAILED", DeadLetter))

    def test_the_last_attempt_and_the_hook(self) -> None:
        tasks.hopeless.enqueue()
        with self.assertLogs(FRAMEWORK, "ERROR"):
            for last in (False, False, True):
                self.assertRaisesRegex(OSError, f"last: {last}", run_tasks)
        self.assertEqual(run_tasks(), 1)
        failure: Any = tasks.failures.pop()
        self.assertEqual((failure.payload.task, failure.error), ("shop.tasks.hopeless", "OSError: last: True"))

    def test_postponing(self) -> None:
        result = special.enqueue("postpone")
        self.assertEqual(run_tasks(), 0)
        result.refresh()
        self.assertEqual((result.status, result.errors), ("READY", []))

    def test_a_hold_lasts_until_a_scheduled_run(self) -> None:
        special.enqueue("hold")
        self.assertEqual(run_tasks(), 0)
        echo.using(queue_name="retried").enqueue(1)
        self.assertEqual(run_tasks(), 0)
        self.assertEqual(run_tasks(scheduled=True), 1)

    def test_a_hold_under_capture(self) -> None:
        with capture(regent) as jobs:
            special.enqueue("hold")
            echo.using(queue_name="retried").enqueue(1)
            self.assertEqual((jobs.run(), jobs.run()), (0, 0))
            job_of_hold, other = jobs
            regent.job(job_of_hold.reference).cancel()
            self.assertEqual((jobs.run(), other.state), (0, "pending"))
            self.assertEqual(jobs.run(scheduled=True), 1)

    def test_priorities(self) -> None:
        results = [note.using(priority=priority).enqueue(str(priority)) for priority in (-100, 0, 1)]
        self.assertEqual([note.get_result(result.id).task.priority for result in results], [-100, 0, 1])
        run_tasks()
        self.assertEqual(notes(), ["1", "0", "-100"])

    def test_run_after(self) -> None:
        for use_tz in (True, False):
            with self.subTest(use_tz=use_tz), self.settings(USE_TZ=use_tz, TIME_ZONE="Asia/Tokyo"):
                later = timezone.now() + timedelta(hours=1)
                result = echo.using(run_after=later, priority=5).enqueue()
                echo.using(run_after=timezone.now() - timedelta(hours=1)).enqueue()
                self.assertEqual(run_tasks(), 1)
                found = echo.get_result(result.id)
                self.assertEqual((found.status, found.task.run_after), ("READY", later))
                self.assertEqual(run_tasks(scheduled=True), 1)
                result.refresh()
                self.assertEqual(result.status, "SUCCESSFUL")
                self.assertLess(abs(timezone.now() - result.finished_at), timedelta(hours=1))

    def test_a_result_outlives_the_deduplication_window(self) -> None:
        echo.enqueue()
        sql("SELECT queen.configure_queue_v1('default', %s)", json.dumps({"dedupWindowSeconds": 0}))
        self.assertEqual(echo.get_result(echo.enqueue(1).id).args, [1])

    def test_an_expired_result_does_not_return_none(self) -> None:
        result = note.enqueue("a")
        run_tasks()
        sql("UPDATE queen.kv SET expires_at = now() RETURNING 1")
        self.assertRaises(exceptions.TaskResultDoesNotExist, result.refresh)

    def test_a_task_runs_again_if_its_worker_dies(self) -> None:
        result = note.enqueue("a")
        sql("SELECT count(*) FROM queen.pop_v1('default', p_lease_seconds => 1)")
        while not run_tasks() and not result.is_finished:
            time.sleep(0.1)
            result.refresh()
        result.refresh()
        self.assertEqual((result.return_value, result.attempts), ("A", 2))

    def test_canceled_and_redriven_jobs(self) -> None:
        result = note.enqueue("a")
        sql("SELECT queen.cancel_job_v1(queen.reference_v1('default', NULL, %s))", result.id[:-5])
        result.refresh()
        self.assertEqual((result.status, result.errors[0].exception_class.__name__), ("FAILED", "JobCanceled"))
        result = flaky.using(queue_name="default").enqueue(1)
        with self.assertLogs(FRAMEWORK, "ERROR"):
            self.assertRaises(KeyError, run_tasks)
        letter = sql(
            "SELECT dead_letter_id FROM queen.get_job_v1(queen.reference_v1('default', NULL, %s))", result.id[:-5]
        )
        sql("SELECT queen.replay_dead_letter_v1(%s)", letter)
        found = flaky.get_result(result.id)
        self.assertEqual((found.status, found.args, found.task.queue_name), ("READY", [1], "default"))
        with self.assertLogs(FRAMEWORK, "ERROR") as logs:
            self.assertRaises(KeyError, run_tasks)
        for id in (result.id, *re.findall(r"id=(\S+)", logs.output[0])):  # the worker knows only the new id
            self.assertEqual(flaky.get_result(id).status, "FAILED")

    def test_unknown_ids(self) -> None:
        id = note.enqueue("a").id
        self.assertRaises(exceptions.TaskResultMismatch, echo.get_result, id)
        for other in ("", "\0", id + "\n", id.upper(), "0fffffff" + id[8:], "00000000" + id[8:], 7):
            self.assertRaises(exceptions.TaskResultDoesNotExist, note.get_result, other)

    async def test_asyncio(self) -> None:
        result = await note_async.aenqueue("a")
        await sync_to_async(run_tasks)()
        await result.arefresh()
        self.assertEqual(result.return_value, "A")

    def test_a_task_succeeds_only_if_its_function_has_run(self) -> None:
        result = tasks.note_under_a_plain_decorator.enqueue("a")
        run_tasks()
        result.refresh()
        self.assertEqual((result.return_value, notes()), ("A", ["a"]))
        tasks.generate.enqueue()
        self.assertRaisesRegex(TypeError, "has not run", run_tasks)

    def test_only_declared_tasks_run(self) -> None:
        echo.enqueue()
        for path in ("shop.tasks.undeclared", "os.abort", "this.s"):
            sql("SELECT queen.enqueue_v1('default', %s)", json.dumps({"task": path}))
            self.assertRaisesRegex(LookupError, f"no task '{path}' is declared", run_tasks)
        self.assertNotIn("this", sys.modules)
        sql("SELECT queen.enqueue_v1('default', %s)", json.dumps({"task": "shop.tasks.chain", "args": ["from SQL"]}))
        self.assertEqual((run_tasks(), notes()), (2, ["from SQL"]))

    def test_the_error_of_a_receiver_does_not_fail_a_task(self) -> None:
        def receive(**_: object) -> None:
            raise ValueError

        signals.task_finished.connect(receive)
        self.addCleanup(signals.task_finished.disconnect, receive)
        echo.enqueue()
        with self.assertLogs("django.dispatch"):
            self.assertEqual(run_tasks(), 1)

    def test_selecting_queues(self) -> None:
        chain.enqueue("a")
        self.assertEqual(run_tasks("retried"), 0)
        self.assertRaisesRegex(CommandError, "no queue 'typo', only default, ", call_command, "regent_worker", "typo")


class Options(TestCase):
    def test_retries_progress_and_the_hook(self) -> None:
        seen, busy = listen(self), tasks.export.enqueue(1, "busy")
        self.assertRaises(OSError, run_tasks)
        with self.assertLogs(FRAMEWORK, "ERROR"):
            self.assertRaises(OSError, run_tasks)
            bug = tasks.export.enqueue(1, error="bug")
            self.assertRaises(KeyError, run_tasks)
        run_tasks()
        found = [
            (r.status, r.attempts, job_of(r).status().progress) for r in map(tasks.export.get_result, (busy.id, bug.id))
        ]
        self.assertEqual(found, [("FAILED", 2, {"attempt": 2}), ("FAILED", 1, {"attempt": 1})])
        self.assertEqual([s[2] for s in seen if s[0] == "finished"], [2, 1])
        self.assertCountEqual([tasks.failures.pop().error for _ in range(2)], ["OSError: busy", "KeyError: 'bug'"])

    def test_an_exit_that_is_not_retried_sends_the_signal(self) -> None:
        seen, result = listen(self), tasks.export.enqueue(1, "exit")
        with self.assertLogs(FRAMEWORK, "ERROR"):
            self.assertRaises(RuntimeError, run_tasks)
        self.assertEqual((tasks.export.get_result(result.id).status, seen[-1]), ("FAILED", ("finished", "FAILED", 1)))

    def test_a_keyboard_interrupt_without_a_signal_ends_only_the_task(self) -> None:
        seen, result = listen(self), tasks.export.enqueue(1, "interrupt")
        with self.assertLogs(FRAMEWORK, "ERROR"), self.assertRaises(BaseException) as raised:
            run_tasks()
        self.assertIsInstance(raised.exception, RuntimeError)
        self.assertEqual((tasks.export.get_result(result.id).status, seen[-1]), ("FAILED", ("finished", "FAILED", 1)))

    def test_only_a_lost_connection_repeats_a_job_beyond_its_retries(self) -> None:
        # 08001 and 08006 are errors about a foreign server, and 08P01 is that of a pooler.
        cases = [(tasks.query, code, 1) for code in ("08001", "08006", "57014")]
        for task, code, attempts in (*cases, (tasks.query, "08P01", 3), (tasks.retried_query, "08P01", 4)):
            seen, result = listen(self), task.enqueue(f"DO $$ BEGIN RAISE SQLSTATE '{code}'; END $$")
            with self.assertLogs("regent"), self.assertLogs(FRAMEWORK, "ERROR"):
                for _ in range(attempts):
                    self.assertRaises(OperationalError, run_tasks)
            result.refresh()
            finished = [signal for signal in seen if signal[0] == "finished"]
            self.assertEqual((result.status, finished), ("FAILED", [("finished", "FAILED", attempts)]), code)

    def test_waiting_for_a_result_before_its_commit(self) -> None:
        result, _ = tasks.export.enqueue(1), echo.enqueue()
        self.assertRaisesRegex(transaction.TransactionManagementError, "has not committed", job_of(result).wait, 0)
        run_tasks()
        job_of(result).wait(0)
        status: Any = job_of(result).status()
        self.assertLessEqual(status.started_at, status.finished_at)

    def test_unique_jobs_in_bulk(self) -> None:
        seen = listen(self)
        results = enqueue_many(tasks.export, iter(list[Any]([(1,), {"user": 1, "error": ""}, [2]])))
        self.assertEqual([job_of(result).duplicate for result in results], [False, True, False])
        self.assertEqual((results[1].id, len(seen), run_tasks("default")), (results[0].id, 2, 2))
        results[1].refresh()
        self.assertEqual(results[1].return_value, results[0].id)
        self.assertFalse(job_of(tasks.export.enqueue(1)).duplicate)
        with mock.patch("regent._tasks._bulk._MAX_JOBS", 1), self.assertRaisesRegex(TypeError, r"jobs\[2\]") as caught:
            enqueue_many(echo, [(1,), (2,), "3"])
        self.assertEqual([echo.get_result(result.id).args for result in vars(caught.exception)["jobs"]], [[1]])

    def test_keys_of_any_length_keep_their_order_and_their_results(self) -> None:
        later = tasks.book.using(run_after=timezone.now() + timedelta(hours=1))
        for customer in ("ada", "Default", "grace@example.com/" * 9):
            results = [later.enqueue(customer, 3), *enqueue_many(tasks.book, [(customer, 1), (customer, 2)])]
            self.assertEqual([tasks.book.get_result(r.id).args[1] for r in results], [3, 1, 2])
            self.assertEqual((run_tasks(scheduled=True), max(len(r.id) for r in results) < 64), (3, True))
            self.assertEqual(notes()[-3:], [f"{customer[:3]} {amount}" for amount in (1, 2, 3)])
            self.assertEqual({tasks.book.get_result(r.id).status for r in results}, {"SUCCESSFUL"})

    def test_only_the_newest_runs_unless_it_has_expired(self) -> None:
        results = [tasks.reindex.enqueue(7, version) for version in (1, 2)]
        self.assertEqual(run_tasks(), 1)
        self.assertEqual([tasks.reindex.get_result(result.id).return_value for result in results], [2, 2])
        result = tasks.reindex.enqueue(8, 1)
        sql("UPDATE queen.log_cancellations SET expires_at = now() WHERE expires_at > now() RETURNING 1")
        self.assertEqual(run_tasks(), 0)
        result.refresh()
        self.assertEqual((result.status, result.errors[0].traceback), ("FAILED", "the job expired before it started"))

    def test_a_job_from_before_its_task_had_options(self) -> None:
        with mock.patch.object(Backend, "_own_task", return_value=None):
            result = tasks.export.enqueue(1)
        self.assertEqual((job_of(result).status().state, run_tasks()), ("pending", 1))
        self.assertEqual(tasks.export.get_result(result.id).return_value, result.id)

    def test_mistakes(self) -> None:
        self.assertRaisesRegex(Exception, "cannot move it", tasks.export.using(queue_name="retried").enqueue, 1)
        self.assertRaisesRegex(TypeError, "no option 'retries'", options, retries=1)
        self.assertRaisesRegex(TypeError, "priority", options, priority="high")
        for path, given, text in (
            ("shop.tasks.typo", {}, "cannot be imported"),
            ("shop.tasks.failed", {}, "is not a task"),
            ("shop.tasks.note", {"cron": "@daily"}, "set args and kwargs"),
            ("shop.tasks.note", {"retry_on": "shop.Typo"}, "retry_on .* cannot be imported"),
        ):
            [error] = Backend("default", {"TASK_OPTIONS": {path: given}}).check()
            self.assertRegex(error.msg, text)


@contextlib.contextmanager
def any_decorator() -> Iterator[None]:
    yield


@any_decorator()
def decorated_book(session: object, customer: str, amount: int) -> None: ...


class Captured(SimpleTestCase):
    def test_a_key_needs_arguments_with_known_names(self) -> None:
        with capture(regent):
            self.assertRaisesRegex(TypeError, "missing a required argument: 'amount'", tasks.book.enqueue, "ada")
            # If the decorator supplies the first parameter, the amount would be taken for the customer.
            owner = tasks.task(decorated_book)
            self.addCleanup(declared.pop, owner.module_path)
            backend = Backend("default", {"TASK_OPTIONS": {owner.module_path: {"unique": lambda customer: customer}}})
            for args, kwargs in (("ada", 1), {}), ((), {"customer": "ada", "amount": 1}):
                self.assertRaisesRegex(TypeError, "option supplied", backend.enqueue, owner, args, kwargs)

    def test_a_key_leaves_out_what_a_decorator_supplies(self) -> None:
        owner = tasks.task(decorated_book)
        self.addCleanup(declared.pop, owner.module_path)
        given = {"unique": lambda customer: customer, "supplied": ["session"]}
        backend = Backend("default", {"TASK_OPTIONS": {owner.module_path: given}})
        with capture(regent) as jobs:
            for args in ("ada", 1), ("ben", 1), ("ada", 2):
                backend.enqueue(owner, args, {})
            self.assertEqual([job.arguments for job in jobs], [{"customer": c, "amount": 1} for c in ("ada", "ben")])
            self.assertRaisesRegex(TypeError, "missing .* 'amount'", backend.enqueue, owner, ("ada",), {})

    def test_both_kinds_of_task_need_no_database(self) -> None:
        with capture(regent) as jobs:
            result, job = flaky.enqueue(1), tasks.remind.enqueue(7, timedelta(days=2))
            self.assertEqual([j.arguments for j in jobs.of(flaky.using(priority=1))], [{"failures": 1}])
            self.assertRaises(KeyError, jobs.run)
            self.assertEqual(jobs.run(), 2)
            result.refresh()
            self.assertEqual((result.status, len(result.errors), job.wait()), ("SUCCESSFUL", 1, "7 2"))


class TypedTasks(TestCase):
    async def test_they_have_the_signatures_of_django(self) -> None:
        later = tasks.remind.using(run_after=timezone.now() + timedelta(hours=1), priority=10)
        job = await later.aenqueue(7, after=timedelta(days=2))
        self.assertEqual([await sync_to_async(run_tasks)(scheduled=scheduled) for scheduled in (False, True)], [0, 1])
        status = await sync_to_async(job.status)()
        self.assertEqual((status.output, status.progress), ("7 2", 50))
        partition = await sync_to_async(sql)("SELECT partition FROM queen.get_job_v2(%s)", job.reference)
        self.assertIn("high", partition)

    def test_they_use_the_connection_of_the_test(self) -> None:
        with mock.patch("subprocess.Popen", side_effect=AssertionError("a server was started")):
            jobs = [bill.enqueue(Invoice("ada", amount)) for amount in (1, 2, 3)]
            self.assertEqual((jobs[0].status().state, jobs[1].cancel().state), ("pending", "canceled"))
            self.assertEqual((run_tasks(), notes()), (2, ["ada 1", "ada 3"]))
            self.assertEqual(bill.job(jobs[2].reference).wait(), Invoice("ada", 3))

    def test_one_run_per_key(self) -> None:
        for page in (1, 1, 1):
            refresh.enqueue(page)
        self.assertEqual((run_tasks(), notes()), (1, ["page 1"]))

    def test_the_methods_of_the_client_see_the_jobs_of_the_test(self) -> None:
        job, other = report.enqueue(3), report.enqueue(4)
        self.assertEqual(regent.job(other.reference).retry().state, "pending")
        self.assertEqual(regent.job(other.reference).cancel().state, "canceled")
        # The task returns None, so its handle shows the value of set_output as progress.
        self.assertEqual((run_tasks(), regent.job(job.reference).status().progress), (1, 3))
        with self.assertRaises(RegentError) as late:
            regent.set_output(reported.pop(), 5)
        self.assertEqual((late.exception.status, notes()), (409, []))

    def test_an_own_ack(self) -> None:
        job = once.enqueue("a")
        self.assertEqual((run_tasks(), job.status().state), (1, "completed"))


class QueriedJobs(TestCase):
    def check_queries(self) -> None:
        note.enqueue("a"), note.enqueue(text="a"), note.enqueue("b"), chain.enqueue("a")
        booked = tasks.book.enqueue("a customer with a long name", amount=5)
        bill.enqueue(Invoice("a", 5))
        self.assertEqual([job.payload for job in jobs_of(note, match={"text": "a"})], [{"text": "a"}] * 2)
        self.assertEqual((jobs_of(note).counts().pending, bill.counts().pending), (3, 1))
        self.assertEqual([job.payload for job in bill.jobs(match={"customer": "a"})], [Invoice("a", 5)])
        self.assertEqual([job.id for job in jobs_of(tasks.book, key="a customer with a long name")], [booked.id])
        self.assertEqual(find_job(tasks.book, id=booked.id).arguments["amount"], 5)
        self.assertIsNone(find_job(note, id=next(iter(jobs_of(chain))).id))
        self.assertCountEqual([job.task for job in regent.jobs(match={"amount": 5})], ["shop.tasks.book", "invoices"])
        self.assertRaisesRegex(TypeError, "txt", jobs_of, note, match={"txt": "a"})
        self.assertRaisesRegex(RegentError, "needs a filter", regent.jobs().cancel)
        self.assertRaisesRegex(ValueError, "jobs_of", regent.jobs, key="a customer with a long name")
        self.assertEqual([job.task for job in regent.jobs(key="a")], ["invoices"])
        self.assertEqual(regent.jobs(match={"text": "a"}).cancel().changed, 3)
        self.assertEqual([job.payload for job in jobs_of(note, state="pending")], [{"text": "b"}])
        self.assertEqual(note.get_result(next(iter(jobs_of(note, state="canceled"))).id).status, "FAILED")
        first = jobs_of(note).page(2)
        last = jobs_of(note).page(2, after=first.next)
        self.assertEqual([job.id for job in (*first.jobs, *last.jobs)], [job.id for job in jobs_of(note)])
        self.assertEqual((len(first.jobs), last.next), (2, None))
        tomorrow = timezone.now() + timedelta(days=1)
        self.assertEqual((jobs_of(note, since=tomorrow).count(), jobs_of(note, until=tomorrow).count()), (0, 3))
        with override_settings(USE_TZ=False):
            self.assertEqual(jobs_of(note, until=timezone.now() + timedelta(days=1)).count(), 3)
        self.assertEqual(regent.job(job_of(booked).reference).cancel().state, "canceled")

    def test_queries_see_the_transaction(self) -> None:
        self.check_queries()
        special.enqueue("postpone")
        run_tasks()
        self.assertEqual(next(next(iter(jobs_of(special))).watch()).state, "postponed")

    def test_a_listed_job_has_its_return_value(self) -> None:
        echo.enqueue(1), report.enqueue(3)
        run_tasks()
        [echoed], [without_result] = jobs_of(echo), report.jobs()
        self.assertEqual(echoed.output, [[1], {}])
        self.assertEqual((without_result.output, without_result.output_error, without_result.progress), (None, None, 3))

    def test_queries_under_capture(self) -> None:
        with capture(regent):
            self.check_queries()

    @isolate_apps("shop")
    def test_a_model_reads_the_view(self) -> None:
        class Job(models.Model):
            reference = models.TextField(primary_key=True)
            task = models.TextField()
            state = models.TextField()
            payload = models.JSONField(null=True)
            finished_at = models.DateTimeField(null=True)

            class Meta:
                managed = False
                db_table = '"queen"."jobs"'

        note.enqueue("done")
        run_tasks()
        waiting = job_of(note.enqueue("waiting"))
        echo.using(run_after=timezone.now() + timedelta(days=1)).enqueue(1)
        self.assertCountEqual(
            Job.objects.values_list("task", "state").annotate(jobs=models.Count("*")),
            [
                ("shop.tasks.note", "completed", 1),
                ("shop.tasks.note", "pending", 1),
                ("shop.tasks.echo", "scheduled", 1),
            ],
        )
        found = Job.objects.get(task="shop.tasks.note", payload__args__0="waiting")
        sql("SELECT state FROM queen.cancel_job_v1(%s)", found.reference)
        self.assertEqual(waiting.status().state, "canceled")
        finished = Job.objects.exclude(finished_at=None).order_by("finished_at")
        self.assertEqual([job.payload["args"] for job in finished.iterator()], [["done"], ["waiting"]])


class Commits(TransactionTestCase):
    def leave_something(self) -> None:
        self.assertEqual(run_tasks(scheduled=True), 0)
        bill.enqueue(Invoice("ada", 1), id="the same in each test")
        self.assertEqual(run_tasks(), 1)
        note.enqueue("left")
        note.using(run_after=datetime.now(UTC) + timedelta(days=1)).enqueue("left for later")

    def test_an_enqueue_outside_atomic_is_one_statement(self) -> None:
        with transaction.atomic():  # the first use asks whether the queue is encrypted
            note.enqueue("rolled back")
            transaction.set_rollback(True)
        with self.assertNumQueries(1):
            note.enqueue("a")

        @contextlib.contextmanager
        def fail_afterward(_: object) -> Iterator[None]:
            yield
            raise OSError

        with mock.patch.object(regent, "_middleware", dataclasses.replace(regent._middleware, push=[fail_afterward])):
            self.assertRaises(OSError, note.enqueue, "b")
        self.assertEqual((run_tasks(), notes()), (1, ["a"]))

    def test_a_schedule_and_debouncing(self) -> None:
        with self.settings(TIME_ZONE="Asia/Tokyo"):
            self.assertEqual(set_schedule(note, "n", "0 6 29 2 *", kwargs={"text": "a"}).timezone, "Asia/Tokyo")
        regent.schedules("default").fire("n")
        for amount in 1, 2:
            bill.using(delay=3600).debounce("k", Invoice("ben", amount))
        self.assertEqual((run_tasks(scheduled=True), sorted(notes())), (2, ["a", "ben 2"]))

    def test_a_scheduled_job_runs_although_a_server_is_firing_timers(self) -> None:
        note.using(run_after=timezone.now() + timedelta(hours=1)).enqueue("a")
        self.hold_until_awaited("SELECT pg_advisory_xact_lock(queen._timers_lock(tenant_id)) FROM queen.log_timers")
        self.assertEqual((run_tasks(scheduled=True), notes()), (1, ["a"]))

    def test_a_job_runs_although_a_server_is_moving_it_into_the_log(self) -> None:
        note.enqueue("a")
        run_tasks()
        note.enqueue("b")
        self.hold_until_awaited("SELECT queen.log_move_arrivals_step_v1()")
        self.assertEqual((run_tasks(), sorted(notes())), (1, ["a", "b"]))

    def hold_until_awaited(self, statement: str) -> None:
        """Run a statement as a server would, and commit when the test's connection waits for it."""
        server = self.enterContext(contextlib.closing(connection.Database.connect(connection_string(connection))))
        cursor, session, ended = server.cursor(), sql("SELECT pg_backend_pid()"), threading.Event()
        cursor.execute(statement)

        def commit_when_awaited() -> None:
            while not ended.wait(0.02):
                cursor.execute("SELECT WHERE pg_backend_pid() = ANY (pg_blocking_pids(%s))", [session])
                if cursor.rowcount:
                    server.commit()

        thread = threading.Thread(target=commit_when_awaited)
        thread.start()
        self.addCleanup(thread.join)
        self.addCleanup(ended.set)

    def test_a_rollback(self) -> None:
        with transaction.atomic():
            result = note.enqueue("a")
            transaction.set_rollback(True)
        self.assertRaises(exceptions.TaskResultDoesNotExist, result.refresh)
        self.leave_something()

    def test_waiting_for_a_job_before_its_commit(self) -> None:
        @transaction.atomic
        def step(amount: int, earlier: Any = None) -> Any:
            if earlier:
                self.assertRaises(TimeoutError, earlier.wait, 0)
            job = bill.enqueue(Invoice("ada", amount))
            self.assertRaisesRegex(transaction.TransactionManagementError, "has not committed", job.wait, 0)
            transaction.on_commit(lambda: self.assertRaises(TimeoutError, job.wait, 0))
            return job

        step(5, step(4))
        self.assertRaises(TimeoutError, bill.enqueue(Invoice("ada", 2)).wait, 0)
        with transaction.atomic():  # as in a TestCase
            job = bill.enqueue(Invoice("ada", 3))
            run_tasks()
            self.assertEqual(job.wait(), Invoice("ada", 3))

    def test_open_transactions_do_not_wait_for_each_other(self) -> None:
        def enqueue() -> None:
            note.enqueue("other")
            connections.close_all()

        self.leave_something()
        with transaction.atomic():
            for number in range(20):  # with ids, they would lock every partition
                echo.enqueue(number)
            note.enqueue("open")
            other = threading.Thread(target=enqueue)
            other.start()
            other.join()
        run_tasks()
        self.assertLessEqual({"other", "open"}, set(notes()))

    def test_the_class_and_signal_of_a_database_error(self) -> None:
        self.leave_something()
        run_tasks()
        result = note.enqueue("left")
        with self.assertLogs(FRAMEWORK, "ERROR"):
            self.assertRaises(IntegrityError, run_tasks)
        self.assertIs(note.get_result(result.id).errors[0].exception_class, IntegrityError)


class Console(TransactionTestCase):
    URL = "/admin/regent/console/"

    def test_who_may_open_it(self) -> None:
        permission = Permission.objects.get(codename="use_console")
        self.assertRedirects(self.client.get(self.URL), f"/admin/login/?next={self.URL}")
        for staff, permitted, status in ((False, True, 302), (True, False, 403), (True, True, 200)):
            user = User.objects.create_user(f"{staff}{permitted}", is_staff=staff)
            user.user_permissions.set([permission] if permitted else [])
            self.client.force_login(user)
            self.assertEqual(self.client.get(self.URL).status_code, status)
            self.assertEqual(self.URL.encode() in self.client.get("/admin/").content, status == 200)
        page = self.client.get(self.URL).content.decode()
        for asset in re.findall(r'(?:src|href)="([^"]*\.(?:css|js)[^"]*)"', page) or self.fail(page):
            self.assertEqual(self.client.get(self.URL + asset).status_code, 200, asset)
        self.assertEqual(self.client.get(self.URL + "..%2fapi/v1/resources/queues").status_code, 404)

    def test_it_names_the_user_and_links_only_to_what_the_admin_serves(self) -> None:
        self.client.force_login(User.objects.create_superuser("zoë"))
        page = self.client.get(self.URL, headers={"Regent-Console-User": "somebody else"}).content.decode()
        self.assertIn("<strong>zoë</strong>", page)
        self.assertNotRegex(page, r'No login required|somebody else|href="\.\./')

    def test_the_id_of_a_result_finds_its_job(self) -> None:
        self.client.force_login(User.objects.create_superuser("root"))
        result = flaky.using(queue_name="default").enqueue(1)
        with self.assertLogs(FRAMEWORK, "ERROR") as logs:
            self.assertRaises(KeyError, run_tasks)
        self.assertIn(result.id, logs.output[0])
        page = self.client.get(self.URL + "search", {"q": result.id}).content.decode()
        panels = [html.unescape(address) for address in re.findall(r'hx-get="(search[^"]*)"', page)]
        found = "".join(self.client.get(self.URL + panel).content.decode() for panel in panels)
        self.assertRegex(found, r'(?s)href="message\?.*href="dead-letter\?')
        program, database = os.environ["REGENT_BIN"], ("--dsn", connection_string(connection))
        for command in ("job status --queue default --id", "dlq summary default --transaction-id"):
            output = subprocess.check_output([program, *command.split(), result.id, *database], text=True)
            self.assertIn("KeyError", output)

    def test_only_its_own_forms_are_accepted(self) -> None:
        client = Client(enforce_csrf_checks=True)
        client.force_login(User.objects.create_superuser("root"))
        note.enqueue("a")

        def pause(**headers: str) -> Any:
            form = "application/x-www-form-urlencoded"
            return client.post(self.URL + "pause-queue?queue=default&paused=true", "", form, headers=headers)

        for headers in ({"Origin": "http://other.example"}, {"Sec-Fetch-Site": "same-site"}):
            self.assertEqual(pause(**headers).status_code, 403)
        self.assertIsNone(sql("SELECT queen.get_queue_v1('default') ->> 'pausedAt'"))
        response = pause(Origin="http://testserver")
        self.assertEqual((response.status_code, len(response.cookies)), (200, 1))
        self.assertIsNotNone(sql("SELECT queen.get_queue_v1('default') ->> 'pausedAt'"))


class Settings(SimpleTestCase):
    def test_mistakes(self) -> None:
        for parameters, text in (
            ({"QUEUES": []}, "must list the queues"),
            ({"OPTIONS": {"retry_limit": 3}}, "'retry_limit', which is not in QUEUES"),
            ({"OPTIONS": {"default": 3}}, "must be a dict"),
            ({"OPTIONS": {"default": {"order_by": str}}}, "no option 'order_by'"),
            ({"OPTIONS": {"default": {"retry_limit": -1}}}, "retry_limit must be from 0"),
        ):
            self.assertRaisesRegex(ImproperlyConfigured, text, Backend, "default", parameters)

    def test_a_retry_limit_of_none_gets_an_error(self) -> None:
        backend = Backend("default", {"OPTIONS": {"default": {"retry_limit": None, "timeout": timedelta(hours=1)}}})
        self.assertEqual([(error.id, error.is_serious()) for error in backend.check()], [("regent.E006", True)])

    def test_a_task_that_leaves_a_limited_queue_gets_an_error(self) -> None:
        def errors(limit: dict[str, Any], own: dict[str, Any]) -> list[str]:
            parameters = {"QUEUES": ["default", "retried", "limited"], "OPTIONS": {"default": limit}}
            backend = Backend("default", parameters | {"TASK_OPTIONS": {"shop.tasks.export": own}})
            return [error.id for error in backend.check() if error.is_serious() and "'shop.tasks.export'" in error.msg]

        for limit in {"max_concurrency": 2}, {"concurrency": 2}, {"rate_limit": (2, 60)}:
            self.assertEqual((errors(limit, {}), errors(limit, limit)), (["regent.E005"], []))
        self.assertEqual(errors({"timeout": 5}, {}), [])

    def test_a_key_function_with_a_dotted_path_receives_the_argument_that_it_names(self) -> None:
        keyed = {"shop.tasks.export": {"unique": "shop.tasks.error_key"}}
        backend = Backend("default", {"QUEUES": ["default"], "TASK_OPTIONS": keyed})
        with capture(regent):
            results = [backend.enqueue(tasks.export, args, {}) for args in ([1, "a"], [1, "b"], [2, "b"])]
            self.assertEqual([backend._job_of(result).duplicate for result in results], [False, False, True])

    def test_a_hook_that_cannot_be_imported_gets_an_error(self) -> None:
        for path, expected in (("shop.tasks.failed", []), ("shop.tasks.typo", ["regent.E003"])):
            backend = Backend("default", {"OPTIONS": {"default": {"on_failure": path}}})
            self.assertEqual([error.id for error in backend.check()], expected)

    def test_a_password_in_place_of_an_alias_is_not_printed(self) -> None:
        for value in ("postgres://app:secret@db/shop", "password=secret", {"PASSWORD": "secret"}, "typo"):
            with self.settings(REGENT_DATABASE=value), self.assertRaises(ImproperlyConfigured) as caught:
                note.enqueue("a")
            self.assertNotIn("secret", str(caught.exception))
        self.assertIn("'typo'", str(caught.exception))

    def test_the_app_is_missing(self) -> None:
        with self.modify_settings(INSTALLED_APPS={"remove": "regent.django"}):
            self.assertEqual([error.id for error in Backend("default", {}).check()], ["regent.E001"])

    @override_settings(TASKS={"default": {"BACKEND": "regent.django.Backend", "QUEUES": ["invoices"]}})
    def test_two_owners_of_a_queue(self) -> None:
        self.assertRaisesRegex(CommandError, "also uses the queue 'invoices'", call_command, "regent_worker")
