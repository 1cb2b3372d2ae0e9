"""The status, cancellation and priority of jobs. Runs against the server at REGENT_URL."""

import os
import unittest

from job_details import details

from regent import AsyncRegent, Item, Regent, RegentError, Transaction, job_reference
from regent._core._reference import build_reference

URL = os.environ["REGENT_URL"]


class Jobs(unittest.IsolatedAsyncioTestCase):
    def test_references_are_those_of_sql(self) -> None:
        self.assertEqual(build_reference("é?", "p>>", "id", "7"), "w6k_H3A-Ph9pZB83")

    def test_jobs(self) -> None:
        regent = Regent(URL)
        self.assertRaisesRegex(RegentError, "unordered queue", regent.push, "tasks", Item(1, priority="high"))
        regent.queue("tasks").configure(ordered=False)
        [pushed] = regent.push("tasks", Item(1, id="é", priority="high"))
        self.assertRegex(details(regent, job_reference("tasks", None, "é")).partition, "^Default-high-")
        self.assertEqual(regent.job(pushed.reference).retry().state, "pending")
        self.assertEqual(regent.job(pushed.reference, group="__QUEUE_MODE__").cancel().state, "canceled")

        regent.timers("tasks").schedule("a", 1, delay=3600, priority="low")
        [timer] = regent.commit(Transaction().schedule("tasks", "b", 1, delay=3600, priority="low"))
        self.assertEqual(regent.job(timer.reference).status().state, "scheduled")
        schedule = regent.schedules("tasks").set("s", "@yearly", 1, priority="low")
        for stored in regent.timers("tasks").get("a"), regent.timers("tasks").get("b"), schedule:
            assert stored
            self.assertEqual(stored.headers, {"regent-priority": "low"})

        controls = regent.queue("tasks").group("g").set_controls(partition_concurrency=2, partition_rate=(3, 4))
        limits = [controls.to_dict()[name] for name in ("partitionConcurrency", "partitionRate")]
        self.assertEqual(limits, [2, {"messages": 3, "perSeconds": 4}])

    async def test_the_longest_id_works_in_every_call(self) -> None:
        with Regent(URL) as regent:
            job = regent.task(self.id(), steps=True)(lambda number: number).enqueue(1, id="é" * 32767 + "x")
            self.assertEqual((job.status().state, job.retry().state), ("pending", "pending"))
            self.assertFalse(job.send_signal("go"))
            self.assertEqual((len(job.journal()), job.children("none")), (1, []))
        async with AsyncRegent(URL) as other:
            self.assertEqual((await other.job(job.reference).cancel(force=True)).state, "canceled")

    async def test_asyncio(self) -> None:
        async with AsyncRegent(URL) as regent:
            [pushed] = await regent.push("async-jobs", Item(1))
            job = regent.job(pushed.reference)
            states = [(await job.retry()).state, (await job.cancel()).state, (await job.status()).state]
            self.assertEqual(states, ["pending", "canceled", "canceled"])
