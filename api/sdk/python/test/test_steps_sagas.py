"""Undo, redrives and cancellations. The same tests run under capture, and against the server at REGENT_URL."""

import asyncio
import contextlib
import functools
import logging
from collections.abc import Iterator
from typing import Any

from patience import PATIENCE, eventually
from test_steps import StepsCase

from regent import (
    Cancellation,
    ChildFailed,
    DeadLetter,
    RegentError,
    StepFailed,
    astep,
    step,
    step_key,
    wait_for_signal,
)
from regent.testing import capture


class Sagas(StepsCase):
    def setUp(self) -> None:
        super().setUp()
        self.broken = True
        self.addCleanup(logging.disable, logging.NOTSET)
        logging.disable(logging.ERROR)

    def run_until(self, job: Any, state: str) -> None:
        with self.working():
            eventually(lambda: job.status().state == state)

    def car(self, *_: object) -> str:
        if self.broken:
            raise DeadLetter("no car")
        self.ran.append("car")
        return "car"

    def test_a_redrive_forgets_the_step_that_has_ended_the_job(self) -> None:
        job = self.task(lambda _: [step("hotel", self.note("hotel")), step("car", self.car)]).enqueue(1)
        self.assertRaisesRegex(RegentError, "409", job.redrive)
        self.run_until(job, "dead_letter")
        self.broken = False
        self.assertEqual([entry.name for entry in job.redrive().forgotten], ["car"])
        self.run_until(job, "completed")
        self.assertEqual(self.ran, ["hotel", "car"])

    def test_a_saga_that_has_been_undone_needs_a_rewind(self) -> None:
        def book(_: int) -> None:
            step("quote", self.note("quote"))
            keys.add(step("hotel", lambda: self.note("hotel")() and step_key()))
            try:
                step("car", self.car)
            except StepFailed:
                step("undo", self.note("undo"))
                raise

        keys, job = set[object](), self.task(book).enqueue(1)
        self.run_until(job, "dead_letter")
        self.broken = False
        self.assertEqual(job.redrive().forgotten, [])
        self.run_until(job, "dead_letter")
        self.assertRegex(job.status().last_error, "no car.*from_step")
        self.assertRaisesRegex(RegentError, "no step, wait or spawn", job.redrive, from_step="boat")
        plan = job.redrive(from_step="hotel", dry_run=True)
        self.assertEqual(
            [[e.name for e in part] for part in (plan.kept, plan.forgotten)], [["quote"], ["hotel", "car", "undo"]]
        )
        self.assertEqual(job.status().state, "dead_letter")
        job.redrive(from_step="hotel")
        self.run_until(job, "completed")
        self.assertEqual((self.ran, len(keys)), (["quote", "hotel", "undo", "hotel", "car"], 2))

    def test_a_signal_of_the_wrong_type_can_be_sent_again(self) -> None:
        job = self.task(lambda _: wait_for_signal("go", int), rollout=0).enqueue(1)
        job.send_signal("go", "seven")
        self.run_until(job, "dead_letter")
        job.redrive()
        self.assertFalse(job.send_signal("go", 7))
        self.run_until(job, "completed")
        self.assertEqual(job.wait(PATIENCE), 7)

    def test_a_signal_of_the_wrong_type_can_be_sent_again_before_the_redrive(self) -> None:
        job = self.task(lambda _: wait_for_signal("go", int), rollout=0).enqueue(1)
        job.send_signal("go", "seven")
        self.run_until(job, "dead_letter")
        self.assertEqual([job.send_signal("go", 7), job.send_signal("go", 8)], [False, True])
        job.redrive()
        self.run_until(job, "completed")
        self.assertEqual(job.wait(PATIENCE), 7)

    def test_a_redrive_keeps_all_concurrent_failures_that_an_undo_has_followed(self) -> None:
        async def fail(turns: int) -> None:
            for _ in range(turns):
                await asyncio.sleep(0)
            raise DeadLetter("sold out")

        async def book(_: int) -> None:
            try:
                await asyncio.gather(*(astep(f"s{turns}", functools.partial(fail, turns)) for turns in (0, 40, 20, 30)))
            except StepFailed:
                await astep("undo", lambda: asyncio.sleep(0.05))
                await asyncio.sleep(0.05)
                raise

        self.run_until(job := self.task(book).enqueue(1), "dead_letter")
        self.assertEqual(job.redrive(dry_run=True).forgotten, [])

    def test_a_rewind_into_a_generator_continues_its_spawn(self) -> None:
        def items() -> Iterator[object]:
            yield 1
            wait_for_signal("go")  # sends the first item
            yield step("next", lambda: 2 if self.broken else 3)

        child = self.task(lambda n: n, "child")
        job = self.task(lambda _: [child.spawn_many("pages", items()).results(), step("car", self.car)]).enqueue(1)
        self.run_until(job, "postponed")
        job.send_signal("go")
        self.run_until(job, "dead_letter")
        self.broken = False
        job.redrive(from_step="next")
        self.run_until(job, "completed")
        self.assertEqual(job.wait(PATIENCE), [[1, 2, 3], "car"])

    def test_a_redrive_of_a_parent_includes_its_failed_descendants(self) -> None:
        leaf = self.task(lambda n: self.car() if n else self.note("other")(), "leaf")
        child = self.task(lambda _: leaf.spawn_many("leaves", [0, 1]).results(), "child")
        job = self.task(lambda _: child.spawn("child", 1).result()).enqueue(1)
        self.run_until(job, "dead_letter")
        self.broken = False
        job.redrive()
        self.run_until(job, "completed")
        self.assertEqual((job.wait(PATIENCE), self.ran), (["other", "car"], ["other", "car"]))

    def test_a_bulk_redrive_leaves_out_a_child_whose_parent_has_gone_on(self) -> None:
        def body(_: int) -> None:
            with contextlib.suppress(ChildFailed):
                child.spawn("car", 1).wait()
            step("refund", int)

        child = self.task(lambda _: self.car(), "child")
        self.run_until(self.task(body).enqueue(1), "completed")
        changes = child.jobs(state="dead_letter").redrive()
        self.assertEqual((changes.changed, changes.kept), (0, 1))
        self.assertEqual(child.jobs(state="dead_letter").redrive(include_caught=True).changed, 1)

    def test_on_cancel_reads_the_journal(self) -> None:
        def release(canceled: Cancellation[int]) -> None:
            booked = [entry.value for entry in canceled.job.journal() if entry.kind == "step"]
            step("release", lambda: self.ran.append((canceled.payload, booked)))

        task = self.task(lambda _: [step("hotel", lambda: "room 7"), wait_for_signal("go")], on_cancel=release)
        job = task.enqueue(1)
        self.run_until(job, "postponed")
        task.enqueue(2).cancel()
        job.cancel()
        with self.working():
            eventually(lambda: self.ran)
        self.assertEqual(self.ran, [(1, ["room 7"])])
        self.assertRaisesRegex(ValueError, "on_cancel needs steps", self.task, int, steps=False, on_cancel=release)


class CapturedSagas(Sagas):
    def setUp(self) -> None:
        super().setUp()
        self.jobs = self.enterContext(capture(self.regent))

    @contextlib.contextmanager
    def working(self, *_: Any, **__: Any) -> Iterator[None]:
        while True:
            with contextlib.suppress(DeadLetter):
                self.jobs.run()
                break
        yield
