"""Queries of jobs give the same answers from the server at REGENT_URL and under capture."""

import asyncio
import contextlib
import itertools
import threading
import time
import uuid
from dataclasses import dataclass
from datetime import UTC, date, datetime
from typing import Any

import httpx
from patience import PATIENCE, eventually
from test_tasks import URL, Case

from regent import AsyncRegent, DeadLetter, JobChanges, JobCounts, Postpone, RegentError, current_job, job_reference
from regent.testing import capture


@dataclass
class Order:
    account: int
    day: date


DAY = date(2027, 1, 4)


def some[T](value: T | None) -> T:
    assert value is not None
    return value


class Queries(Case):
    def settle(self, task: Any, **counts: int) -> None:
        with self.working():
            eventually(lambda: task.counts() == JobCounts(**counts))

    def test_states_counts_and_changes(self) -> None:
        @self.regent.task(self.name, backoff=3600, one_run_per=str)
        def job(how: str) -> str:
            if error := {"fail": OSError("refused"), "dead": DeadLetter("no use"), "wait": Postpone(3600)}.get(how):
                raise error
            return how.upper()

        def payloads(**filter: Any) -> list[str | None]:
            return [found.payload for found in job.jobs(**filter)]

        self.assertEqual((job.counts(), payloads(), job.find(id="none")), (JobCounts(), [], None))
        self.assertEqual((job.jobs().cancel(), bool(job.jobs())), (JobChanges(), False))
        for how in "ok", "dead", "wait", "fail":
            job.enqueue(how)
        job.enqueue("later", delay=3600)
        self.settle(job, scheduled=1, retrying=1, postponed=1, dead_letter=1, completed=1)
        self.assertEqual(payloads(), ["later", "fail", "wait", "dead", "ok"])
        self.assertEqual(payloads(state="retrying"), ["fail"])
        self.assertEqual(payloads(state=["postponed", "completed"]), ["wait", "ok"])
        self.assertEqual((payloads(error="refused"), payloads(key="ok")), (["fail"], ["ok"]))
        self.assertEqual((job.jobs(error="refused").count(), job.jobs(key="ok").count()), (1, 1))
        [failed] = job.jobs(state="retrying")
        self.assertEqual((failed.task, failed.key, failed.attempts), (self.name, "fail", 1))
        self.assertIn("refused", some(failed.last_error))
        [done] = job.jobs(state="completed")
        self.assertEqual(done.wait(), "OK")
        [waiting] = job.jobs(state="postponed")
        self.assertEqual((next(waiting.watch()).state, waiting.status().state), ("postponed", "postponed"))

        self.assertEqual(job.jobs().retry().matched, 1, "the postponed job has not failed")
        self.assertEqual(job.jobs(state="postponed").cancel(), JobChanges(1, 1))
        self.assertEqual(job.jobs().redrive(), JobChanges(1, 1))
        self.assertEqual((payloads(state="canceled"), payloads(match="dead", state="pending")), (["wait"], ["dead"]))
        self.assertEqual(next(iter(job.jobs(match="later"))).cancel().state, "canceled")

    def test_match_names_arguments_however_they_are_stored(self) -> None:
        document = uuid.uuid4()

        @self.regent.task(self.name + ".bare")
        def bare(document: uuid.UUID, force: bool = False) -> None: ...

        @self.regent.task(self.name + ".named")
        def named(page: int, document: uuid.UUID) -> None: ...

        @self.regent.task(self.name + ".order")
        def bill(order: Order, copies: int = 1) -> None: ...

        for each in document, uuid.uuid4():
            bare.enqueue(each), bare.enqueue(each, force=True), named.using(delay=60).enqueue(1, each)
        bill.enqueue(Order(7, DAY)), bill.enqueue(Order(7, DAY), 2), bill.enqueue(Order(8, DAY))

        self.assertEqual(bare.jobs(match={"document": document}).count(), 2)
        self.assertEqual([job.payload for job in bare.jobs(match={"document": document, "force": False})], [document])
        self.assertEqual([job.arguments["order"] for job in bill.jobs(match={"account": 7})], [Order(7, DAY)] * 2)
        self.assertEqual(bill.jobs(match={"order": {"day": DAY}, "copies": 1}).count(), 2)
        everywhere = self.regent.jobs(match={"document": document})
        self.assertEqual([job.arguments["document"] for job in everywhere], [document] * 3)
        self.assertEqual(everywhere.cancel(), JobChanges(3, 3))
        self.assertEqual((bare.counts(), named.counts()), (JobCounts(pending=2, canceled=2), JobCounts(scheduled=1)))

        for task, filter, text in (
            (bare, {"match": {"documnet": 1}}, "documnet"),
            (bill, {"match": {"acount": 7}}, "acount"),
            (named, {"match": 7}, "by name"),
            (bare, {"match": None}, "match must not be None"),
            (bare, {"state": "failed"}, "failed"),
            (bare, {"state": []}, "state"),
            (bare, {"state": "completed"}, "completed"),
            (bare, {"status": "pending"}, "status"),
            (bare, {"error": ""}, "error"),
            (self.regent, {}, "needs a filter"),
            (bare, {"match": {}}, "match must not be empty"),
            (named, {"match": {"page": "1"}}, "'page' as str"),
        ):
            with self.subTest(filter), self.assertRaisesRegex((TypeError, ValueError, RegentError), text):
                task.jobs(**filter).cancel()
        self.assertEqual(bare.counts().pending, 2)

    def test_find_returns_the_newest_job(self) -> None:
        @self.regent.task(self.name)
        def job(number: int) -> int:
            return number

        job.enqueue(1, id="order-17", unique_key="a")
        self.settle(job, completed=1)
        self.assertEqual((some(job.find(id="order-17")).wait(), some(job.find(unique_key="a")).payload), (1, 1))
        job.enqueue(2, id="order-17", priority="low", unique_key="a", delay=7200)  # after the window of its id
        job.enqueue(3, delay=60)
        self.assertEqual((some(job.find(id="order-17")).priority, some(job.find(unique_key="a")).payload), ("low", 2))
        self.assertCountEqual([some(job.find(id=each.id)).payload for each in job.jobs()], [3, 2, 2])
        self.assertIsNone(job.find(unique_key="b"))
        self.assertRaisesRegex(TypeError, "either", job.find)

    def test_a_redriven_job_keeps_its_id(self) -> None:
        @self.regent.task(self.name)
        def job(number: int) -> None:
            raise DeadLetter("no use")

        job.enqueue(1, id="order-17")
        for _ in range(2):
            self.settle(job, dead_letter=1)
            self.assertEqual([found.id for found in job.jobs()], ["order-17"])
            job.jobs().redrive()
            [listed], found = job.jobs(), some(job.find(id="order-17"))
            self.assertEqual((listed.id, found.id, found.state), ("order-17", "order-17", "pending"))

    def test_a_default_that_jsonb_cannot_hold_fails_no_match(self) -> None:
        @self.regent.task(self.name)
        def split(owner: str, separator: str = "\0", escape: str = "\\u0000") -> None: ...

        split.enqueue(self.name)
        self.assertEqual(self.regent.jobs(match={"owner": self.name, "escape": "\\u0000"}).count(), 1)

    def test_a_cursor_keeps_its_place_while_jobs_come_and_go(self) -> None:
        job = self.regent.task(self.name)(lambda number: None)
        handles = [job.enqueue(number) for number in range(7)]  # the jobs of one request have no order
        first = job.jobs(state="pending").page(3)
        job.enqueue(7), handles[5].cancel(), handles[3].cancel()
        last = job.jobs(state="pending").page(3, after=first.next)
        self.assertEqual([[found.payload for found in page.jobs] for page in (first, last)], [[6, 5, 4], [2, 1, 0]])
        self.assertIsNone(last.next)
        wrong: Any = "20"
        self.assertRaisesRegex(TypeError, "limit", job.jobs().page, wrong)
        self.assertRaisesRegex(RegentError, "after is not a cursor", job.jobs().page, after="damaged")

    def test_a_range_of_times_limits_every_action(self) -> None:
        @self.regent.task(self.name, backoff=3600)
        def job(how: str) -> None:
            raise DeadLetter("no use") if how == "dead" else OSError("refused")

        job.enqueue("dead"), job.enqueue("fail")
        self.settle(job, dead_letter=1, retrying=1)
        time.sleep(0.002)
        middle = datetime.now(UTC)
        job.using(priority="high").enqueue_many(["dead", "fail"])  # capture would otherwise retry the failed job first
        self.settle(job, dead_letter=2, retrying=2)
        early, late = job.jobs(until=middle), job.jobs(since=middle)
        self.assertEqual([early.counts(), late.counts()], [JobCounts(dead_letter=1, retrying=1)] * 2)
        self.assertEqual((early.retry().matched, early.cancel().changed, late.redrive().changed), (1, 1, 1))
        self.assertEqual(early.counts(), JobCounts(dead_letter=1), "the canceled job has ended later")
        self.assertEqual(late.counts(), JobCounts(pending=1, retrying=1, canceled=1))
        self.assertRaisesRegex(ValueError, "since must have a time zone", job.jobs, since=middle.replace(tzinfo=None))

    def test_a_listed_job_has_its_parent_progress_and_output(self) -> None:
        @self.regent.task(self.name + ".child")
        def child(account: int) -> Order:
            current_job().set_progress({"done": 1})
            return Order(account, DAY)

        @self.regent.task(self.name, steps=True)
        def parent(account: int) -> None:
            child.spawn("order", account)

        handle = parent.enqueue(7)
        self.settle(child, completed=1)
        [found] = child.jobs()
        self.assertEqual((found.progress, found.output, found.output_error), ({"done": 1}, Order(7, DAY), None))
        self.assertEqual(self.regent.job(found.reference).status(), found.status())
        self.assertEqual(self.regent.job(some(found.parent)).journal()[0].name, handle.journal()[0].name)
        self.assertEqual([job.parent for job in parent.jobs()], [None])
        self.assertEqual(self.regent.job(job_reference("other", None, "1")).status().state, "unknown")

    def test_all_pages_are_read(self) -> None:
        job = self.regent.task(self.name)(lambda number: None)
        job.enqueue_many(range(1100))
        self.assertEqual(sorted(found.payload for found in job.jobs()), list(range(1100)))
        self.assertEqual(job.jobs().cancel(), JobChanges(1100, 1100))


class Captured(Queries):
    def setUp(self) -> None:
        super().setUp()
        self.captured = self.enterContext(capture(self.regent))

    def settle(self, task: Any, **counts: int) -> None:
        for _ in self.captured:
            if task.counts() != JobCounts(**counts):  # another run would repeat the failed job
                with contextlib.suppress(OSError, DeadLetter):
                    self.captured.run()
        self.assertEqual(task.counts(), JobCounts(**counts))

    def test_watch_runs_the_job(self) -> None:
        job = self.regent.task(self.name)(lambda number: number + 1).enqueue(1)
        self.assertEqual([(s.state, s.output) for s in job.watch()], [("pending", None), ("completed", 2)])


class Server(Case):
    def test_a_payload_that_cannot_be_decoded_does_not_end_the_list(self) -> None:
        @self.regent.task(self.name, order_by=lambda _: "key")
        def job(number: int) -> None: ...

        job.enqueue(1)
        for payload in '"text"', "[" * 5000 + "]" * 5000, "2":
            self.database.execute("SELECT queen.push_v1(%s, %s::json, 'key')", [self.name, payload])
        found = list(job.jobs())
        self.assertEqual(
            [(j.payload, bool(j.payload_error)) for j in found], [(2, False), *[(None, True)] * 2, (1, False)]
        )
        self.assertEqual((found[2].payload_text, found[2].cancel().state), ('"text"', "canceled"))

    def test_an_output_of_another_type_does_not_end_the_list(self) -> None:
        @self.regent.task(self.name)
        def job(number: int) -> str:
            return "text"

        job.enqueue(1)
        with self.working():
            eventually(lambda: job.counts().completed == 1)
        with type(self.regent)(URL) as other:

            @other.task(self.name)
            def changed(number: int) -> Order:
                return Order(number, DAY)

            [found] = changed.jobs()
        self.assertIsNone(found.output)
        self.assertIn("does not match", some(found.output_error))

    def test_the_job_of_another_program_can_be_listed_and_canceled(self) -> None:
        with type(self.regent)(URL) as other:
            other.task(self.name, one_run_per=lambda _: "key")(lambda payload: None).enqueue({"owner": self.name})
        [found] = self.regent.jobs(match={"owner": self.name})
        self.assertEqual(
            (found.task, found.payload, found.cancel().state), (self.name, {"owner": self.name}, "canceled")
        )

    def test_find_compares_the_pages_of_a_long_search(self) -> None:
        @self.regent.task(self.name, order_by=lambda number: number % 30, unique=lambda _: "same")
        def job(number: int) -> None: ...

        for number in *range(30), 55:  # a page has 20 keys, in order of name
            job.enqueue(number).cancel()
        self.database.execute("DELETE FROM queen.unique_keys WHERE queue = %s", [self.name])  # as maintenance does
        self.assertEqual(some(job.find(unique_key="same")).payload, 55)

    def test_watch_reports_each_change(self) -> None:
        seen = threading.Semaphore(0)

        @self.regent.task(self.name)
        def job(steps: int) -> str:
            for step in range(steps):
                seen.acquire(timeout=PATIENCE)
                current_job().set_progress(step)
            seen.acquire(timeout=PATIENCE)
            return "done"

        handle = job.enqueue(2)
        self.assertRaises(TimeoutError, list, handle.watch(timeout=0))
        watch = handle.watch(PATIENCE)
        changes = [(next(watch).state, None)]
        with self.working():
            for status in watch:
                changes.append((status.state, status.progress))
                seen.release()
        self.assertEqual(
            changes, [("pending", None), ("running", None), ("running", 0), ("running", 1), ("completed", 1)]
        )
        self.assertEqual(status.output, "done")

    def test_watch_outlasts_an_outage(self) -> None:
        handle, answers = self.regent.task(self.name)(lambda _: None).enqueue(1), itertools.count()
        handle.cancel()
        self.intercept(lambda _: httpx.Response(502) if next(answers) < 2 else None)
        self.assertEqual([status.state for status in handle.watch(PATIENCE)], ["canceled"])

    def test_async(self) -> None:
        async def main() -> None:
            async with AsyncRegent(URL) as regent:

                @regent.task(self.name)
                async def job(account: int) -> None: ...

                await job.enqueue_many(range(150))
                await job.enqueue(7, id="again")
                self.assertEqual(len([found async for found in job.jobs()]), 151)
                self.assertEqual((await job.counts()).pending, 151)
                self.assertEqual(await job.jobs(match={"account": 7}).cancel(), JobChanges(2, 2))
                self.assertEqual(await job.jobs(state="canceled").count(), 2)
                found = some(await job.find(id="again"))
                self.assertEqual([status.state async for status in found.watch()], ["canceled"])
                self.assertEqual((await job.jobs().retry(), await job.jobs().redrive()), (JobChanges(), JobChanges()))
                self.assertRaises(TypeError, bool, regent.jobs())

        asyncio.run(main())
