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

    def test_a_bulk_redrive_leaves_an_undone_job_unless_it_rewinds_it(self) -> None:
        def body(_: int) -> None:
            step("hotel", self.note("hotel"))
            try:
                step("car", self.car)
            except StepFailed:
                step("undo", self.note("undo"))
                raise

        task = self.task(body)
        job = task.enqueue(1)
        self.run_until(job, "dead_letter")
        self.broken = False
        for from_step, reason in (None, "fail again"), ("undo", "fail again"), ("bus", "no step"):
            changes = task.jobs().redrive(from_step=from_step)
            self.assertEqual((changes.changed, changes.kept), (0, 1))
            self.assertIn(reason, changes.reason)
        self.assertRaises(ValueError, task.jobs().redrive, from_step="")
        self.assertEqual(task.jobs().redrive(from_step="hotel").changed, 1)
        self.run_until(job, "completed")
        self.assertEqual(self.ran, ["hotel", "undo", "hotel", "car"])

    def test_a_bulk_cancellation_gives_up_named_dead_letters_and_spares_hooks(self) -> None:
        def release(_: Cancellation[str]) -> None:
            refund.spawn("refund", self.name).wait()

        refund = self.task(lambda _: wait_for_signal("go"), "refund")
        task, plain = self.task(lambda _: self.car(), on_cancel=release), self.task(lambda _: self.car(), "plain")
        job = task.enqueue(self.name)
        self.run_until(job, "dead_letter")
        self.run_until(plain.enqueue(self.name), "dead_letter")
        self.assertEqual(self.regent.jobs(match=self.name).cancel().matched, 0)
        changes = self.regent.jobs(match=self.name, state="dead_letter").cancel()
        self.assertEqual((changes.changed, changes.canceling, changes.kept), (1, 1, 1))
        with self.working():
            eventually(lambda: refund.counts().postponed)
        self.assertEqual(self.regent.jobs(match=self.name).cancel().matched, 1)
        self.assertEqual((job.status().state, refund.counts().postponed), ("canceling", 1))
        self.assertEqual(refund.jobs().cancel().changed, 1)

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

    def booking(self, suffix: str = "", **options: Any) -> Any:
        def body(text: str) -> None:
            step("reserve", self.note(f"reserve {text}"))
            if text == "dead":
                raise DeadLetter(text)
            wait_for_signal("paid")

        def undo(canceled: Cancellation[str]) -> None:
            self.ran.append(f"free {canceled.payload}")
            if canceled.payload == "broken":
                raise DeadLetter("the hook has failed")

        return self.task(body, suffix, on_cancel=undo, concurrency=1, **options)

    def test_a_canceled_job_keeps_its_key_until_its_hook_has_run(self) -> None:
        options: list[dict[str, Any]] = [{"unique": True}, {"order_by": str}]
        for i, each in enumerate(options):
            self.ran, job = [], (task := self.booking(str(i), **each)).enqueue("a")
            self.run_until(job, "postponed")
            self.assertEqual(job.cancel().state, "canceling")
            self.run_until(task.enqueue("a"), "postponed")
            self.assertEqual((job.status().state, self.ran), ("canceled", ["reserve a", "free a", "reserve a"]))

    def test_children_end_before_the_hook_of_their_parent(self) -> None:
        def undo(canceled: Cancellation[int]) -> None:
            self.ran.append([[each.state for each in canceled.job.children(name)] for name in ("parts", "later")])

        child = self.booking("child")
        items = ["a", "dead", child.using(delay=3600).prepare("unstarted")]
        job = self.task(lambda _: child.spawn_many("parts", items).wait(), on_cancel=undo).enqueue(1)
        self.run_until(job, "postponed")
        for each, state in zip(job.children("parts"), ["postponed", "dead_letter"], strict=False):
            self.run_until(child.job(each.reference), state)
        job.cancel()
        self.run_until(job, "canceled")
        self.assertCountEqual(self.ran[2:4], ["free a", "free dead"])
        self.assertEqual(self.ran[4:], [[["canceled"] * 3, []]])

    def test_a_dead_letter_is_undone_when_it_is_canceled(self) -> None:
        self.run_until(job := self.booking().enqueue("dead"), "dead_letter")
        self.assertEqual(job.cancel().state, "canceling")
        self.run_until(job, "canceled")
        self.assertEqual(self.ran, ["reserve dead", "free dead"])

    def test_force_ends_a_job_whose_hook_is_a_dead_letter(self) -> None:
        jobs = self.booking().enqueue_many(["broken", "a"])
        for job in jobs:
            self.run_until(job, "postponed")
        jobs[0].cancel()
        with self.working():
            eventually(lambda: "free broken" in self.ran)
        self.assertEqual(jobs[0].status().state, "canceling")
        for job in jobs:
            job.cancel(force=True)
            self.run_until(job, "canceled")
        self.assertEqual(self.ran[2:], ["free broken"])

    def test_a_child_outlives_its_parent_if_an_enqueue_has_been_its_duplicate(self) -> None:
        child = self.booking("child", unique=True)
        job = self.task(lambda _: child.spawn("part", "a").wait(), on_cancel=lambda _: None).enqueue(1)
        self.run_until(job, "postponed")
        self.assertTrue((own := child.enqueue("a")).duplicate)
        job.cancel()
        self.run_until(job, "canceled")
        own.send_signal("paid")
        self.run_until(own, "completed")
        self.assertEqual(([each.state for each in job.children("part")], self.ran), (["canceled"], ["reserve a"]))

    def test_a_rewound_job_waits_for_the_hooks_of_its_forgotten_children(self) -> None:
        child = self.booking("child")
        job = self.task(lambda _: [child.spawn("part", "a"), step("car", self.car)]).enqueue(1)
        self.run_until(job, "dead_letter")
        self.run_until(child.job(job.children("part")[0].reference), "postponed")
        self.broken = False
        job.redrive(from_step="part")
        self.run_until(job, "completed")
        self.assertEqual(self.ran[:2], ["reserve a", "free a"])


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
