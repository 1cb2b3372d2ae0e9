"""The tests that a project would write for tasks with steps."""

import contextlib
from typing import Any
from unittest import mock

from django.db import connection, transaction
from django.test import TestCase, TransactionTestCase
from shop.models import Note
from shop.tests import listen, notes

from regent import DeadLetter, RegentError, SignalTimeout
from regent._tasks._emit_sender import Emitter
from regent._tasks._follower import Follower
from regent.django import job_of, regent
from regent.django.testing import run_tasks
from regent.testing import capture

from . import tasks


class InDatabase(TestCase):
    def run_jobs(self, scheduled: bool = False) -> int:
        return run_tasks(scheduled=scheduled)

    def finished(self, result: Any) -> Any:
        self.run_jobs(scheduled=True)
        result.refresh()
        return result

    def test_a_wait_is_no_failure(self) -> None:
        seen, result = listen(self), tasks.summarize.enqueue("a")
        self.assertEqual(self.run_jobs(), 1)  # the first child
        result.refresh()
        self.assertEqual((result.status, result.errors), ("READY", []))
        self.assertFalse(job_of(result).send_signal("number", 2))
        self.assertEqual((self.finished(result).return_value, result.errors, notes()), ([1, 0.5, 0.25], [], ["a"]))
        self.assertEqual([status for name, status, _ in seen if name == "finished"], ["SUCCESSFUL"] * 4)
        self.assertEqual([e.children.total for e in job_of(result).journal() if e.kind == "spawn"], [2, 1])
        self.assertRaisesRegex(RegentError, "409", job_of(result).send_signal, "late")
        self.assertEqual(notes(), ["a"])  # the transaction is still usable

    def test_a_patch_is_false_only_for_a_job_that_has_passed_it(self) -> None:
        old = tasks.pay.enqueue()
        self.run_jobs()
        with mock.patch.object(tasks, "IS_DEPLOYED", True):
            new = tasks.pay.enqueue()
            for result, answers in (old, [False, True]), (new, [True, True]):
                job_of(result).send_signal("go")
                self.assertEqual(self.finished(result).return_value, answers)

    def test_emitted_values(self) -> None:
        for task, steps in (tasks.spell, [None, None]), (tasks.spell_in_steps, ["a", "b"]):
            job = job_of(self.finished(task.enqueue("ab")))
            items = list(job.emitted())
            self.assertEqual([(item.step, item.value) for item in items], list(zip(steps, "ab", strict=True)))
            self.assertEqual(list(job.emitted(after=items[0].cursor)), items[1:])

    def test_values_that_cannot_be_stored_fail_the_task(self) -> None:
        seen, result = listen(self), tasks.spell.enqueue("a")
        with mock.patch.object(Emitter, "flush", side_effect=RuntimeError("unstored")):
            self.assertRaisesRegex(RuntimeError, "unstored", self.run_jobs)
        result.refresh()
        self.assertEqual([status for name, status, _ in seen if name == "finished"], ["FAILED"])
        self.assertIn("unstored", result.errors[0].traceback)

    def test_a_mailbox(self) -> None:
        result = tasks.chat.enqueue(True)
        self.run_jobs()
        job = job_of(result)
        self.assertEqual([job.send("a", id="x"), job.send("b", id="x"), job.send("c")], [False, True, False])
        self.assertEqual((job.unread(), self.finished(result).return_value), (["a", "c"], ["a", "c"]))
        self.assertRaisesRegex(RegentError, "409", job.send, "late")
        self.assertEqual(notes(), [])  # the transaction is still usable

    def test_an_unread_value_fails_the_task(self) -> None:
        seen, job = listen(self), job_of(tasks.chat.enqueue(False))
        job.send("a")
        job.send("b")
        self.assertRaisesRegex(DeadLetter, "call close_mailbox", self.run_jobs)
        self.assertEqual((job.status().state, job.unread()), ("dead_letter", ["b"]))
        self.assertEqual([status for name, status, _ in seen if name == "finished"], ["FAILED"])

    def test_a_failed_child(self) -> None:
        result = tasks.summarize.enqueue("a")
        job_of(result).send_signal("number", 0)
        with self.assertLogs(level="ERROR"):
            self.assertRaises(ZeroDivisionError, self.run_jobs)
            self.assertRaises(DeadLetter, self.run_jobs)
        result.refresh()
        self.assertEqual([error.exception_class_path for error in result.errors], ["regent.ChildFailed"])

    def test_an_async_task_and_a_lost_result(self) -> None:
        with self.assertLogs("regent", "WARNING"):
            *parts, text = self.finished(tasks.summarize_async.enqueue()).return_value
        self.assertEqual(parts, [1, 0.5])
        self.assertRegex(text, "is lost.*64 KiB")

    def test_scheduled_ends_a_sleep_and_then_a_timeout(self) -> None:
        result = tasks.nap.enqueue()
        self.assertEqual([self.run_jobs(), self.run_jobs()], [0, 0])
        self.assertEqual([entry.state for entry in job_of(result).journal()], ["waiting"])
        with self.assertLogs(level="ERROR"):
            self.assertRaises(SignalTimeout, self.run_jobs, scheduled=True)
        result.refresh()
        self.assertEqual(result.status, "FAILED")
        self.assertEqual([entry.state for entry in job_of(result).journal()][:1], ["completed"])

    def test_a_step_is_retried_before_the_function_sees_its_failure(self) -> None:
        seen, result = listen(self), tasks.book.enqueue()
        for _ in range(2):
            self.assertRaisesRegex(OSError, "no car", self.run_jobs)
        with self.assertLogs("regent", "WARNING"):
            self.assertEqual((self.finished(result).return_value, notes()), (["OSError", "undo", False], ["undo"]))
        self.assertEqual([status for name, status, _ in seen if name == "finished"], ["SUCCESSFUL"])

    def test_a_rewind_and_a_cancellation(self) -> None:
        job = job_of(tasks.reserve.enqueue())
        job.send_signal("nights", "two")
        with self.assertLogs(level="ERROR"):
            self.assertRaises(DeadLetter, self.run_jobs)
        Note.objects.filter(text="room").delete()
        self.assertIn("room", [entry.name for entry in job.redrive(from_step="room").forgotten])
        self.run_jobs()
        job.cancel()
        self.run_jobs()
        self.assertCountEqual(notes(), ["room", "release room"])

    def test_the_hook_sees_the_children_and_force_skips_it(self) -> None:
        jobs = [job_of(tasks.assemble.enqueue()) for _ in range(2)]
        self.run_jobs()
        self.assertEqual(jobs[0].cancel().state, "canceling")
        jobs[1].cancel(force=True)
        self.run_jobs()
        self.assertEqual(([job.status().state for job in jobs], notes()), (["canceled"] * 2, ["release [1.0, 0.5]"]))

    def test_a_task_without_the_option(self) -> None:
        tasks.lacks_steps.enqueue()
        with self.assertLogs(level="ERROR"):
            self.assertRaisesRegex(DeadLetter, "steps=True", self.run_jobs)
        self.assertEqual(notes(), [])

    def test_a_task_of_regent(self) -> None:
        job = tasks.sum_of_squares.enqueue([2, 3])
        self.assertEqual(self.run_jobs(), 2)
        job.send_signal("more", 100)
        self.assertEqual((self.run_jobs(), job.wait(0), notes()), (1, 113, ["typed"]))


class InMemory(InDatabase):
    def setUp(self) -> None:
        self.jobs = self.enterContext(capture(regent))

    def run_jobs(self, scheduled: bool = False) -> int:
        return self.jobs.run(scheduled=scheduled)

    def test_a_version_without_steps_refuses_the_job(self) -> None:
        job = job_of(tasks.summarize.enqueue("a"))
        self.run_jobs()
        job.send_signal("number", 2)
        with mock.patch.object(job._task._settings, "steps", False):
            self.assertRaisesRegex(DeadLetter, "has recorded steps, but this version", self.run_jobs)


class Commits(TransactionTestCase):
    def test_a_wait_does_not_send_the_status_that_it_has_read_to_a_server(self) -> None:
        job, follower = tasks.sum_of_squares.enqueue([2]), Follower(None, 0)
        job._poll(follower, 1, lent=False)
        request = next(follower.ask_server(job.reference, None, 1))  # as after a task has given up its slot
        self.assertEqual(request.params, {"waitMs": 1000})

    def test_a_signal_is_part_of_the_transaction(self) -> None:
        job = tasks.sum_of_squares.enqueue([2])
        with contextlib.suppress(KeyError), transaction.atomic():
            job.send_signal("more", 1)
            raise KeyError
        self.assertFalse(job.send_signal("more", 2))
        self.assertEqual((run_tasks(), job.wait(0)), (2, 6))

    def test_a_job_from_before_its_task_had_options(self) -> None:
        with connection.cursor() as cursor:
            cursor.execute("""SELECT queen.enqueue_v1('default', '{"task": "pipeline.tasks.summarize_async"}')""")
        with self.assertLogs("regent", "WARNING"):
            self.assertEqual(run_tasks(), 4)
