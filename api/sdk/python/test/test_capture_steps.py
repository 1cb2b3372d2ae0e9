"""Steps, sleeps, signals and child jobs in unit tests, which need no server."""

import asyncio
import contextlib
import json
import time
import unittest
import uuid
from collections import Counter
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from datetime import UTC, datetime
from decimal import Decimal
from enum import Enum
from http import HTTPMethod, HTTPStatus
from pathlib import Path
from typing import Any
from unittest import mock

from regent import (
    AsyncRegent,
    Cancellation,
    ChildFailed,
    ChildTimeout,
    DeadLetter,
    JobFailed,
    Postpone,
    Regent,
    RegentError,
    SignalTimeout,
    StepFailed,
    apatched,
    astep,
    current_job,
    job_canceled,
    patched,
    sleep,
    step,
    step_key,
    wait_for_signal,
)
from regent.testing import capture

URL, HOUR = "http://127.0.0.1:1", 3600


@dataclass
class Approval:
    by: str


class Size(Enum):
    SMALL = "small"


class OutsideAJob(unittest.TestCase):
    def setUp(self) -> None:
        self.enterContext(mock.patch("regent._tasks._journal_step._has_worker", False))  # other tests start some

    def test_the_first_error_of_a_step_is_final(self) -> None:
        with self.assertRaises(StepFailed) as raised:
            step("a", lambda: 1 / 0, retry_limit=3)
        self.assertEqual((raised.exception.name, raised.exception.error_type), ("a", "ZeroDivisionError"))

    def test_a_step_runs_and_its_result_passes_through_json(self) -> None:
        self.assertEqual([step("a", lambda: (1, {"by": "ada"})) for _ in "12"], [[1, {"by": "ada"}]] * 2)
        self.assertEqual(asyncio.run(astep("a", lambda: {"by": "ada"}, result_type=Approval)), Approval("ada"))
        self.assertEqual(uuid.UUID(step("a", step_key)).version, 4)
        self.assertRaisesRegex(TypeError, "cannot be encoded", step, "a", object)
        self.assertRaisesRegex(TypeError, "type MagicMock cannot be encoded", step, "a", mock.MagicMock())

    def test_a_value_without_a_type_must_equal_the_original(self) -> None:
        def returning(value: object, **options: Any) -> Any:
            return step("a", lambda: value, **options)

        def with_dict(user: int, details: dict[str, Any]) -> None: ...

        changed = Decimal(1), uuid.UUID(int=1), datetime.now(UTC), Size.SMALL, Approval("a"), {1}, {7: 3}
        with Regent(URL) as regent, capture(regent) as jobs:
            bare, named = regent.task("bare")(lambda value: None), regent.task("named")(with_dict)
            for value in (*changed, *([{"a": (each,)}] for each in changed)):
                with self.subTest(value):
                    self.assertRaisesRegex((TypeError, ValueError), "would be decoded.*result_type", returning, value)
                    self.assertRaisesRegex(TypeError, "would be decoded.*annotation", bare.enqueue, value)
                    self.assertRaisesRegex(TypeError, "would be decoded.*annotation", named.enqueue, 1, {"a": value})
            self.assertEqual(len(jobs), 0)
        for value in HTTPStatus.OK, {HTTPMethod.GET: HTTPMethod.PUT}, frozendict(a=1), Counter("aa"):
            self.assertEqual(returning(value), value)
        self.assertEqual(returning({7: Decimal(1)}, result_type=dict[int, Decimal]), {7: Decimal(1)})

    def test_a_patch_is_true(self) -> None:
        self.assertEqual([patched("a"), asyncio.run(apatched("a"))], [True, True])
        self.assertRaisesRegex(ValueError, "name must have", patched, "")

    def test_other_calls_point_to_capture(self) -> None:
        task = Regent(URL).task("child")(lambda number: number)
        calls: list[Callable[[], object]] = [
            lambda: sleep("a", 1),
            lambda: wait_for_signal("a"),
            lambda: task.spawn("a", 1),
        ]
        for call in calls:
            self.assertRaisesRegex(RuntimeError, "only in a job.*regent.testing.capture", call)


class CapturedPatches(unittest.TestCase):
    def test_cases(self) -> None:
        path = Path(__file__).parents[2] / "internal/integration/testdata/patches.json"
        for case in json.loads(path.read_text())["cases"]:
            with self.subTest(case["name"]), Regent(URL) as regent, capture(regent) as jobs:
                self.child = regent.task("child")(lambda number: number)
                job = regent.task("versions", steps=True)(self.perform).enqueue(0)
                for number, version in enumerate(case["versions"]):
                    from_step, _, self.calls = version.partition(">")
                    if number:
                        job.redrive(from_step=from_step or None)
                    self.assertRaisesRegex(DeadLetter, "the version has ended", jobs.run)
                self.assertEqual(" ".join(self.answers), case["answers"])

    def perform(self, _: int) -> None:
        def items(name: str) -> Iterator[int]:
            yield from step(f"in-{name}", lambda: list[int]())

        self.answers: list[str] = []
        for kind, _colon, name in (call.partition(":") for call in self.calls.split()):
            if kind == "step":
                step(name, lambda: None)
            elif kind == "spawn":
                self.child.spawn_many(name, items(name))
            else:
                self.answers.append(f"{name}={json.dumps(patched(name))}")
        raise DeadLetter("the version has ended")


class Captured(unittest.TestCase):
    def setUp(self) -> None:
        self.regent = Regent(URL)
        self.jobs = self.enterContext(capture(self.regent))
        self.ran: list[object] = []

    def task(self, function: Callable[[Any], Any], name: str = "parent", **options: Any) -> Any:
        return self.regent.task(name, steps=True, **options)(function)

    def note(self, value: object) -> int:
        self.ran.append(value)
        return 1

    def test_a_job_replays_through_a_sleep_a_signal_and_children(self) -> None:
        child = self.task(lambda n: [n, current_job().message.headers["regent-parent"]], "child")

        def body(order: int) -> object:
            step("charge", lambda: self.ran.append(step_key()))
            sleep("cool-off", HOUR)
            approval = wait_for_signal("approved", Approval, timeout=HOUR)
            return approval.by, child.using(delay=60).spawn_many("parts", [order, 2]).results()

        job = self.task(body, expires=HOUR).enqueue(1)
        self.assertEqual([self.jobs.run(), self.jobs.run()], [0, 0])
        self.assertEqual([job.send_signal("approved", Approval(by), within=object()) for by in "ab"], [False, True])
        self.assertEqual([self.jobs.run(), self.jobs.run(scheduled=True)], [0, 3])
        self.assertEqual((job.wait(), len(self.ran)), (["a", [[1, job.reference], [2, job.reference]]], 1))
        journal = job.journal()
        self.assertEqual([e.kind for e in journal], ["step", "sleep", "signal", "signal_wait", "spawn", "child_wait"])
        self.assertEqual(
            journal[4].children.to_dict(), dict(task="child", total=2, completed=2, failed=0, unfinished=0)
        )
        self.assertRaisesRegex(RegentError, "409", job.send_signal, "late")

    def test_a_timeout_is_final_and_a_redrive_waits_again(self) -> None:
        job = (task := self.task(lambda _: wait_for_signal("go", timeout=HOUR))).enqueue(1)
        self.assertRaises(SignalTimeout, self.jobs.run, scheduled=True)
        self.assertEqual(job.status().state, "dead_letter")
        task.jobs(state="dead_letter").redrive()
        self.jobs.run()
        job.send_signal("go", 7)
        self.assertEqual(job.wait(), 7)

    def test_children_get_their_time_before_the_parent_times_out(self) -> None:
        sleeper, stuck = self.task(lambda n: sleep("nap", n), "sleeper"), self.task(wait_for_signal, "stuck")
        task = self.task(lambda n: (sleeper if n else stuck).spawn("child", n or "never").wait(timeout=HOUR))
        jobs = task.enqueue_many([0, 60])
        with self.assertRaises(ChildTimeout):
            self.jobs.run(scheduled=True)
        self.assertEqual([job.status().state for job in jobs], ["dead_letter", "completed"])

    def test_each_step_has_its_own_retries_and_the_function_sees_only_the_final_failure(self) -> None:
        def body(_: int) -> None:
            try:
                step("card", lambda: self.note("card") / 0, retry_limit=2)
            except Exception as error:
                self.ran.append(type(error))
            for i in range(2):
                step(f"flaky {i}", lambda: 1 / current_job().last_attempt)

        job = self.task(body, retry_limit=1).enqueue(1)
        with self.assertLogs("regent", "WARNING"):
            for _ in range(4):
                self.assertRaises(ZeroDivisionError, self.jobs.run)
        self.jobs.run()
        self.assertEqual((job.status().state, self.ran), ("completed", ["card"] * 3 + [StepFailed] * 3))

    def test_an_id_identifies_an_item_only_within_its_spawn(self) -> None:
        child = self.task(lambda text: text, "child")
        task = self.task(lambda text: child.spawn_many("pages", [child.prepare(text, id="page-0")] * 2).results())
        self.assertEqual([job.wait() for job in task.enqueue_many(["a", "b"])], [["a", "a"], ["b", "b"]])

    def test_wait_runs_a_tree_with_failures_and_an_interrupted_spawn(self) -> None:
        def items() -> Iterator[int]:
            yield from [1, 0]
            sleep("pause", 0)
            yield wait_for_signal("more")

        def body(_: int) -> object:
            children = child.spawn_many("parts", items())
            with contextlib.suppress(ChildFailed):
                children.wait()
            return [(each.state, each.output) for each in children.outcomes()]

        leaf = self.task(lambda n: 1 // n, "leaf", retry_limit=0)
        child = self.task(lambda n: leaf.spawn("leaf", n).result(), "child")
        job = self.task(body).enqueue(1)
        self.assertRaises(TimeoutError, job.wait)
        job.send_signal("more", 1)
        self.assertEqual(job.wait(), [["completed", 1], ["dead_letter", None], ["completed", 1]])

    def test_a_cancellation_reaches_only_descendants(self) -> None:
        leaf = self.task(wait_for_signal, "leaf", unique=True)
        child = self.task(lambda _: leaf.spawn_many("leaves", ["shared", "own"]).wait(), "child")
        leaf.enqueue("shared")
        job = self.task(lambda n: child.spawn("child", n).wait()).enqueue(1)
        self.jobs.run()
        job.cancel()
        self.assertEqual([each.state for each in self.jobs], ["postponed"] + ["canceled"] * 4)

    def undo(self, cancellation: Cancellation[str]) -> None:
        self.ran.append(f"free {cancellation.payload}")

    def test_a_running_job_ends_by_itself(self) -> None:
        def cancel() -> bool:
            task.job(current_job().reference).cancel()
            return job_canceled()

        def body(text: str) -> None:
            step("running", cancel)
            if text == "goes on":
                step("next", lambda: self.note("next"))

        task = self.task(body, on_cancel=self.undo)
        jobs = task.enqueue_many(["goes on", "returns"])
        self.jobs.run()
        self.assertEqual(
            ([job.status().state for job in jobs], self.ran), (["canceled", "completed"], ["free goes on"])
        )
        self.assertEqual([(entry.name, entry.value) for entry in jobs[0].journal()], [("running", True)])

    def test_an_expired_job_gets_its_hook_only_if_it_has_started(self) -> None:
        def body(_: str) -> None:
            raise Postpone(HOUR)

        task = self.task(body, on_cancel=self.undo, expires=0.5)
        jobs = [task.enqueue("started")]
        self.jobs.run()
        jobs.append(task.enqueue("unstarted"))
        time.sleep(0.5)
        self.jobs.run()
        self.assertEqual([(job.status().state, job.status().expired) for job in jobs], [("canceled", True)] * 2)
        self.assertEqual(self.ran, ["free started"])

    def test_wait_runs_the_hook_of_a_canceled_job(self) -> None:
        job = self.task(wait_for_signal, on_cancel=self.undo).enqueue("a")
        self.jobs.run()
        job.cancel()
        self.assertRaisesRegex(JobFailed, "is canceled", job.wait)
        self.assertEqual(self.ran, ["free a"])

    def test_a_rewind_follows_the_order_of_the_calls(self) -> None:
        async def body(_: int) -> None:
            await asyncio.gather(astep("hotel", lambda: asyncio.sleep(0.01)), astep("flight", int))
            raise DeadLetter("undone")

        job = self.task(body).enqueue(1)
        self.assertRaises(DeadLetter, self.jobs.run)
        self.assertEqual([entry.name for entry in job.redrive(from_step="hotel").forgotten], ["hotel", "flight"])

    def test_a_step_has_its_timeout_and_its_last_attempt(self) -> None:
        async def hang() -> None:
            self.ran.append(current_job().last_attempt)
            await asyncio.sleep(HOUR)

        async def body(_: int) -> None:
            await astep("a", hang, timeout=0.01, retry_limit=1)

        with self.assertLogs("regent", "WARNING"), self.assertRaisesRegex(JobFailed, "step 'a' timed out"):
            self.task(body).enqueue(1).wait()
        self.assertEqual(self.ran, [False, True])

    def test_a_unique_child_starts_when_its_key_is_free(self) -> None:
        leaf = self.task(lambda name: self.note(name) and wait_for_signal(name), "leaf", unique=True)
        holder, job = leaf.enqueue("go"), self.task(lambda name: leaf.spawn("leaf", name).result()).enqueue("go")
        self.jobs.run()
        self.assertEqual(self.ran, ["go"])
        holder.send_signal("go", "holder")
        leaf.job(self.jobs[2].reference).send_signal("go", "child")
        self.assertEqual((job.wait(), holder.wait()), ("child", "holder"))

    def test_a_spawn_keeps_16_mib_of_outputs(self) -> None:
        child = self.task(lambda size: "x" * size or None, "child")
        sizes = [2**16 - 2] * 255 + [2**16 - 5, 2, 1, 0]  # the first 256 leave three bytes

        def parent(_: int) -> list[bool]:
            children = child.spawn_many("a", sizes)
            children.wait()
            return [outcome.output_lost for outcome in children.outcomes()]

        self.assertEqual(self.task(parent).enqueue(1).wait(), [False] * 256 + [True, True, False])

    def test_what_a_server_refuses(self) -> None:
        late = datetime(2300, 1, 1, tzinfo=UTC)
        cases = {
            "own ordered task": (ordered := self.task(lambda n: n and ordered.spawn("a", 0).wait(), "a", order_by=str)),
            "ancestor": (own := self.task(lambda n: own.spawn("same", n), "b", unique=True)),
            "1 MiB": self.task(lambda _: step("large", lambda: "x" * 2**20), "c"),
            "'late' must end before the year 2200": self.task(lambda _: sleep("late", late), "e"),
            "'long' must end before the year 2200": self.task(lambda _: wait_for_signal("long", timeout=9e9), "f"),
            "steps=True": self.regent.task("d")(lambda _: step("a", int)),
        }
        for text, task in cases.items():
            job = task.enqueue(1)
            self.assertRaisesRegex(DeadLetter, text, self.jobs.run)
            self.assertEqual(job.status().state, "dead_letter")

    def test_async_functions(self) -> None:
        regent = AsyncRegent(URL)

        @regent.task("double", steps=True)
        async def double(number: int) -> int:
            return await regent.astep("double", lambda: 2 * number)

        @regent.task("parent", steps=True)
        async def parent(at_once: bool) -> list[int]:
            children = await double.aspawn_many("parts", [1, 2])
            if at_once:
                await asyncio.gather(children.wait(), regent.asleep("nap", 1))
            return await children.results()

        async def main() -> None:
            with capture(regent) as jobs:
                self.assertEqual(await (await parent.enqueue(False)).wait(), [2, 4])
                await parent.enqueue(True)
                with self.assertRaisesRegex(DeadLetter, "a wait must be alone"):
                    await jobs.arun()

        asyncio.run(main())
