"""Cancellations, timeouts and exception groups in jobs with steps. Runs against the server at REGENT_URL."""

import asyncio
import collections
import contextlib
import contextvars
import functools
import threading
import time
from collections.abc import Awaitable, Callable, Iterator
from datetime import timedelta
from typing import Any

import httpx
from patience import PATIENCE, eventually
from test_steps import HOUR, StepsCase
from test_tasks import URL, Email

from regent import (
    AsyncRegent,
    Cancellation,
    DeadLetter,
    HandlerTimeout,
    JobHandle,
    Postpone,
    Regent,
    RegentError,
    RetryAfter,
    StepFailed,
    astep,
    canceled,
    current_job,
    job_canceled,
    job_reference,
    sleep,
    step,
    wait_for_signal,
)

TIMEOUT = 2  # a busy machine must reach a job's first step in this time


async def hang() -> None:
    await asyncio.sleep(HOUR)


def until_canceled() -> None:
    eventually(canceled)
    raise InterruptedError


async def in_group(*functions: Callable[[], Awaitable[object]]) -> None:
    async def call(function: Callable[[], Awaitable[object]]) -> None:
        await function()

    async with asyncio.TaskGroup() as group:
        for function in functions:
            group.create_task(call(function))


class EndingsCase(StepsCase):
    def await_state(self, job: JobHandle[Any], state: str) -> None:
        eventually(lambda: job.status().state == state, lambda: str(job.status()))

    @contextlib.contextmanager
    def working_with_failures(self) -> Iterator[None]:
        with self.assertLogs("regent", "WARNING"), self.working():
            yield


class Cancellations(EndingsCase):
    def undo(self, cancellation: Cancellation[Any]) -> None:
        entries = [(entry.name, entry.value) for entry in cancellation.job.journal() if entry.kind == "step"]
        self.ran.append((cancellation.job.status().state, entries))

    async def slow_booking(self) -> str:
        self.ran.append("began")
        while not job_canceled():
            await asyncio.sleep(0.02)
        await asyncio.sleep(0.3)  # an interruption would arrive here
        return "booked"

    def cancel_running(self, job: JobHandle[Any], calls: int = 1) -> None:
        eventually(lambda: self.ran.count("began") == calls)
        self.assertEqual(job.cancel().state, "canceling")

    def test_running_steps_end_and_are_recorded_before_the_hook(self) -> None:
        async def branch() -> None:
            await astep("quick", lambda: asyncio.to_thread(eventually, job_canceled))
            await astep("never", self.note("never"))

        async def body(_: int) -> None:
            await in_group(lambda: astep("slow", self.slow_booking), branch)

        job = self.task(body, on_cancel=self.undo, timeout=HOUR).enqueue(1)
        with self.working():
            self.cancel_running(job)
            self.await_state(job, "canceled")
        self.assertEqual(self.ran, ["began", ("canceling", [("slow", "booked"), ("quick", None)])])

    def test_the_error_of_a_step_that_gives_up_is_recorded(self) -> None:
        def book() -> None:
            self.ran.append("began")
            until_canceled()

        job = self.task(lambda _: step("book", book), on_cancel=self.undo).enqueue(1)
        with self.working():
            self.cancel_running(job)
            self.await_state(job, "canceled")
        self.assertEqual([entry.error_type for entry in job.journal()], ["InterruptedError"])

    def test_a_cancellation_does_not_interrupt_the_method_wait(self) -> None:
        def book() -> object:
            other = helper.enqueue(1)
            self.ran.append("began")
            return other.wait(PATIENCE)

        helper, may_end = self.task(lambda _: may_end.wait(PATIENCE), "helper", steps=False), threading.Event()

        def end_helper() -> None:
            eventually(job_canceled)
            time.sleep(1.5)  # wait polls at least once in this time
            may_end.set()

        def body(_: int) -> None:
            threading.Thread(target=contextvars.copy_context().run, args=[end_helper]).start()
            step("book", book)
            sleep("later", HOUR)

        job = self.task(body, on_cancel=self.undo).enqueue(1)
        with self.working():
            self.cancel_running(job)
            self.await_state(job, "canceled")
        self.assertEqual(self.ran[1:], [("canceling", [("book", True)])])

    def test_the_hook_gets_the_output_of_a_child_that_was_running(self) -> None:
        async def charge(_: int) -> Email:
            return Email(await self.slow_booking())

        def refund(cancellation: Cancellation[Any]) -> None:
            self.ran.append([(child.state, child.output) for child in cancellation.job.children("charge")])
            self.ran.append(cancellation.job.children("never reached"))

        child = self.task(charge, "child", steps=False)
        job = self.task(lambda n: child.spawn("charge", n).wait(), on_cancel=refund).enqueue(1)
        with self.working():
            self.cancel_running(job)
            self.await_state(job, "canceled")
        self.assertEqual(self.ran[1:], [[("completed", Email("booked"))], []])

        async def read_elsewhere() -> object:
            async with AsyncRegent(URL) as other:
                return [child.output for child in await other.job(job.reference).children("charge")]

        self.assertEqual(asyncio.run(read_elsewhere()), [{"to": "booked", "number": 0}])
        unknown = self.regent.job(job_reference(self.name, None, "unknown"))
        self.assertRaisesRegex(RegentError, "404", unknown.children, "charge")

    def test_force_interrupts_a_deferred_cancellation_and_skips_the_hook(self) -> None:
        async def book() -> None:
            await self.slow_booking()
            self.ran.append("told")
            await hang()

        async def body(_: int) -> None:
            await astep("book", book)

        jobs = self.task(body, on_cancel=self.undo).enqueue_many([1, 2])
        with self.working():
            for job in jobs:
                self.cancel_running(job, calls=2)
            eventually(lambda: self.ran.count("told") == 2)
            jobs[0].cancel(force=True)
            with self.database.transaction():
                self.regent.within(self.database).cancel_job(jobs[1].reference, force=True)
            for job in jobs:
                self.await_state(job, "canceled")
        self.assertCountEqual(self.ran, ["began", "told"] * 2)
        self.assertRaisesRegex(TypeError, "force must be", jobs[0].cancel, force="no")


class Timeouts(EndingsCase):
    def saga(self, pay: Callable[[], object], **options: Any) -> Callable[[int], object]:
        def body(_: int) -> object:
            try:
                return step("pay", pay, **options)
            except StepFailed as failure:
                return step("undo", self.note(failure.error_type))

        return body

    def returns_late(self) -> str:
        self.ran.append("late")
        eventually(canceled)
        return "late"

    def test_a_plain_function_that_was_never_told_completes_late(self) -> None:
        def report(asks: bool) -> str:
            self.ran.append(asks)
            time.sleep(0.3)
            return str(asks and canceled())

        unaware, told = self.task(report, steps=False, timeout=0.1, retry_limit=0).enqueue_many([False, True])
        with self.working_with_failures():
            self.assertEqual(unaware.wait(PATIENCE), "False")
            self.dead_letter(told, "HandlerTimeout")

    def test_a_timeout_is_the_error_of_a_plain_step_and_the_next_run_undoes(self) -> None:
        def pay() -> None:
            self.ran.append("pay")
            until_canceled()

        job = self.task(self.saga(pay, retry_limit=0), timeout=TIMEOUT, retry_limit=3).enqueue(1)
        with self.working_with_failures():
            self.assertEqual(job.wait(PATIENCE), "HandlerTimeout")
        self.assertEqual(self.ran, ["pay", "HandlerTimeout"])

    def test_a_step_that_fails_after_it_was_abandoned_still_lets_the_function_undo(self) -> None:
        def pay() -> None:
            eventually(lambda: any("abandoned" in line for line in logs.output))
            raise OSError

        task, stop = self.task(self.saga(pay), timeout=TIMEOUT, retry_limit=0), threading.Event()
        worker, job = self.regent.worker(), task.enqueue(1)
        worker.add(task, grace=0.1)
        thread = threading.Thread(target=worker.run, kwargs={"stop": stop, "no_signals": True})
        with self.assertLogs("regent", "WARNING") as logs:
            thread.start()
            try:
                self.assertEqual(job.wait(PATIENCE), "HandlerTimeout")
            finally:
                stop.set()
                thread.join()

    def test_each_running_async_step_records_how_it_ends(self) -> None:
        async def late() -> str:
            with contextlib.suppress(asyncio.CancelledError):
                await hang()
            await asyncio.sleep(0.1)
            return "late"

        async def body(way: str) -> object:
            self.ran.append(way)
            steps = [functools.partial(astep, name, f) for name, f in (("a", hang), ("b", late), ("c", hang))]
            try:
                if way == "group":
                    await in_group(*steps)
                elif way == "gather":
                    await asyncio.gather(*(call() for call in steps))
                else:  # nothing passes a cancellation of the function on to these tasks
                    await asyncio.shield(asyncio.gather(*(call() for call in steps), return_exceptions=True))
            except* StepFailed:
                pass
            return await astep("undo", lambda: "undone")

        jobs = self.task(body, timeout=TIMEOUT, retry_limit=0).enqueue_many(ways := ["group", "gather", "shield"])
        with self.working_with_failures():
            self.assertEqual([job.wait(PATIENCE) for job in jobs], ["undone"] * 3)
        self.assertCountEqual(self.ran, ways * 2)
        for job in jobs:
            self.assertEqual(
                [(entry.name, entry.error_type, entry.value) for entry in job.journal()],
                [
                    ("a", "HandlerTimeout", None),
                    ("b", None, "late"),
                    ("c", "HandlerTimeout", None),
                    ("undo", None, "undone"),
                ],
            )

    def test_a_late_result_counts_and_the_job_goes_on_without_an_attempt(self) -> None:
        def plain(_: int) -> object:
            return step("slow", self.returns_late), step("next", lambda: 1)

        async def hangs_afterward(_: int) -> None:
            await asyncio.to_thread(step, "blocking", self.returns_late)
            if canceled():
                await hang()

        tasks = [self.task(f, f.__name__, timeout=TIMEOUT, retry_limit=0) for f in (plain, hangs_afterward)]
        with self.working():
            for job in [task.enqueue(1) for task in tasks]:
                job.wait(PATIENCE)
        self.assertEqual(self.ran, ["late"] * 2)

    def test_a_function_that_returns_after_a_late_step_runs_again_without_an_attempt(self) -> None:
        def body(_: int) -> str:
            step("slow", self.returns_late)
            return "cut short" if canceled() else "whole"

        job = self.task(body, timeout=TIMEOUT, retry_limit=0).enqueue(1)
        with self.working():
            self.assertEqual(job.wait(PATIENCE), "whole")
        self.assertEqual(self.ran, ["late"])

    def test_a_timeout_outside_a_step_fails_the_attempt(self) -> None:
        async def body(_: int) -> None:
            await astep("a", int)
            await hang()

        job = self.task(body, timeout=TIMEOUT, retry_limit=0).enqueue(1)
        with self.working_with_failures():
            self.dead_letter(job, "HandlerTimeout")

    def test_the_own_timeout_of_a_step_interrupts_only_that_step(self) -> None:
        async def pay() -> None:
            self.ran.append(current_job().last_attempt)
            await hang()

        async def neighbor() -> bool:
            await asyncio.sleep(0.3)
            return canceled()

        async def body(_: int) -> object:
            payment = astep("pay", pay, timeout=timedelta(milliseconds=50), retry_limit=2)
            failure, was_canceled = await asyncio.gather(payment, astep("other", neighbor), return_exceptions=True)
            return str(failure), was_canceled, current_job().last_attempt

        job = self.task(body, retry_limit=0).enqueue(1)
        with self.working_with_failures():
            text = "step 'pay' has failed: regent.HandlerTimeout: step 'pay' timed out after 0.05 s"
            self.assertEqual(job.wait(PATIENCE), [text, False, True])
        self.assertEqual(self.ran, [False, False, True])

    def test_a_plain_step_sees_its_own_timeout(self) -> None:
        late = self.task(self.saga(self.returns_late, timeout=0.05), "late").enqueue(1)
        rejected = self.task(self.saga(until_canceled, timeout=0.05), "rejected", retry_on=KeyError)
        invalid = self.task(lambda timeout: step("a", int, timeout=timeout), "invalid").enqueue_many([0, "1", True])
        with self.working_with_failures():
            self.assertEqual(late.wait(PATIENCE), "late")
            self.assertEqual(rejected.enqueue(1).wait(PATIENCE), HandlerTimeout.__name__)
            for job in invalid:
                self.dead_letter(job, "timeout must be")


class Groups(EndingsCase):
    def raising(self, name: str, *errors: Exception) -> Callable[[], Awaitable[None]]:
        """Return a function whose first call raises the errors from nested task groups."""

        async def fail(error: Exception) -> None:
            raise error

        async def function() -> None:
            self.ran.append(name)
            if self.ran.count(name) == 1:
                await in_group(lambda: in_group(*(functools.partial(fail, error) for error in errors)), hang)

        return function

    def test_a_group_counts_as_what_it_contains(self) -> None:
        cases: dict[str, tuple[list[Exception], str, str | None]] = {
            "dead": ([OSError("a"), DeadLetter("declined")], "dead_letter", "OSError: a; declined"),
            "accepted": ([OSError("a"), ConnectionError("b")], "completed", None),
            "rejected": ([OSError("a"), KeyError("b")], "dead_letter", "OSError: a; KeyError: 'b'"),
            "postponed": ([Postpone(1), Postpone(HOUR)], "postponed", None),
            "delayed": ([RetryAfter(HOUR, "slow down")], "retrying", "RetryAfter: slow down"),
            "delayed too": ([OSError("a"), RetryAfter(HOUR)], "retrying", "OSError: a; regent.RetryAfter"),
        }

        async def in_job(name: str) -> None:
            await self.raising(f"job {name}", *cases[name][0])()

        async def in_step(name: str) -> None:
            await in_group(lambda: astep("a", self.raising(f"step {name}", *cases[name][0])))

        plain = self.task(in_job, "job", steps=False, retry_on=OSError)
        with_steps = self.task(in_step, "step", retry_on=lambda error: isinstance(error, OSError))
        jobs = {(name, task): task.enqueue(name) for name in cases for task in (plain, with_steps)}
        with self.working_with_failures():
            for (name, task), job in jobs.items():
                with self.subTest(name, task=task.name):
                    self.await_state(job, cases[name][1])
                    self.assertIn(cases[name][2] or "", job.status().last_error or "")
        runs = collections.Counter(self.ran)
        self.assertEqual({name for name, count in runs.items() if count > 1}, {"job accepted", "step accepted"})
        types = [jobs[name, with_steps].journal()[0].error_type for name in ("dead", "rejected")]
        self.assertEqual(types, ["DeadLetter", "KeyError"])


class Journals(EndingsCase):
    def test_a_rewind_follows_the_order_of_the_calls(self) -> None:
        async def book(name: str, after: str | None) -> None:
            while after and after not in [entry.name for entry in await asyncio.to_thread(job.journal)]:
                await asyncio.sleep(0.02)
            self.ran.append(name)

        def in_database() -> None:
            step("saved", lambda _: None, transaction=self.database.transaction)

        async def body(_: int) -> None:
            order = {"hotel": "car", "flight": None, "car": "flight"}
            await asyncio.gather(*(astep(name, functools.partial(book, name, order[name])) for name in order))
            await asyncio.to_thread(in_database)
            raise DeadLetter("undone")

        job: JobHandle[None] = self.task(body).enqueue(1)
        with self.working_with_failures():
            self.dead_letter(job, "undone")
        self.assertEqual(self.ran, ["flight", "car", "hotel"])
        forgotten = job.redrive(from_step="hotel", dry_run=True).forgotten
        self.assertEqual([entry.name for entry in forgotten], ["hotel", "flight", "car", "saved"])
        entry = job.journal()[0]
        self.assertEqual([entry.error, entry.error_type, entry.until, entry.children], [None] * 4)

    def test_the_outputs_of_a_few_children_need_no_request(self) -> None:
        def note_path(request: httpx.Request) -> None:
            self.ran.append(request.url.path.rpartition("/")[2])

        self.intercept(note_path)
        child = self.task(lambda n: n or None, "child", steps=False)
        job = self.task(lambda _: [child.spawn(f"turn {n}", n).result() for n in range(3)]).enqueue(1)
        with self.working():
            self.assertEqual(job.wait(PATIENCE), [None, 1, 2])
        self.assertNotIn("children", self.ran)

    def test_a_value_that_cannot_be_decoded_waits_for_a_newer_worker(self) -> None:
        def version(result_type: type, signal_type: type) -> Callable[[int], Any]:
            def body(_: int) -> object:
                with contextlib.suppress(Exception):  # that must not take another path
                    return step("a", lambda: "new", result_type=result_type), wait_for_signal("go", signal_type)
                return "another path"

            return body

        with Regent(URL) as newer:
            tasks = [newer.task(f"{self.name}{kind}", steps=True)(version(str, str)) for kind in ("result", "signal")]
            jobs = [task.enqueue(1) for task in tasks]
            with self.working(newer):
                for job in jobs:
                    self.await_postponement(job)
            self.task(version(int, str), "result", backoff=None)
            self.task(version(str, int), "signal", backoff=None)
            with self.working():
                for job in jobs:
                    job.send_signal("go", "text")
                    eventually(lambda: "waiting for a worker" in (job.status().last_error or ""))  # noqa: B023
            with self.working(newer):
                self.assertEqual([job.wait(PATIENCE) for job in jobs], [["new", "text"]] * 2)
