"""The limit max_running of a worker. Runs against the server at REGENT_URL."""

import asyncio
import contextlib
import math
import os
import threading
import time
import unittest
from collections.abc import Callable, Iterator
from typing import Any
from unittest import mock

import httpx
from patience import PATIENCE, SLOWDOWN, eventually

from regent import AsyncRegent, HandlersAbandoned, JobCanceled, Regent, RegentError
from regent._worker import _slots
from regent._worker._own_ack import dispatchers

URL = os.environ["REGENT_URL"]


class Meter:
    """Counts the handlers that are inside it."""

    def __init__(self) -> None:
        self.now = self.peak = 0
        self._lock = threading.Lock()

    def __enter__(self) -> None:
        with self._lock:
            self.now += 1
            self.peak = max(self.peak, self.now)

    def __exit__(self, *_: object) -> None:
        with self._lock:
            self.now -= 1


def wants_a_slot(task: Any) -> bool:
    shares = (dispatcher._worker.share for dispatcher in dispatchers.copy())
    return any(share and share.task == task.name and share.wanted for share in shares)


def slots_of(task: Any) -> list[_slots.Slots]:
    shares = (dispatcher._worker.share for dispatcher in dispatchers.copy())
    return [share.slots for share in shares if share and share.task == task.name]


class Slots(unittest.TestCase):
    def setUp(self) -> None:
        self.regent, self.meter, self.release = self.enterContext(Regent(URL)), Meter(), threading.Event()

    def task(self, name: object, function: Callable[[Any], Any], **options: Any) -> Any:
        return self.regent.task(f"{self.id()}.{name}", retry_limit=0, **options)(function)

    def hold(self, _: int) -> None:
        with self.meter:
            self.release.wait(PATIENCE)

    @contextlib.contextmanager
    def working(self, **options: Any) -> Iterator[None]:
        stop = threading.Event()
        thread = threading.Thread(target=self.regent.work, kwargs={"stop": stop, "no_signals": True, **options})
        thread.start()
        try:
            yield
        finally:
            self.release.set()
            stop.set()
            thread.join()

    def test_an_idle_worker_keeps_its_slots_for_the_highest_priority(self) -> None:
        low, high = (self.task(priority, self.hold, priority=priority) for priority in ("low", "high"))
        with self.working(max_running=2):
            self.release.set()
            for task in high, low:  # the second shows that a lower priority starts by itself
                eventually(lambda: all(time.monotonic() - slots._moved > 1 for slots in slots_of(low)))
                task.enqueue(0).wait(PATIENCE)
            self.release.clear()
            eventually(lambda: all(time.monotonic() - slots._moved > 1 for slots in slots_of(low)))
            with mock.patch("regent._worker._slots._HEAD_START", PATIENCE):
                low.enqueue_many([1, 2])
                eventually(lambda: wants_a_slot(low))
                jobs = high.enqueue_many([1, 2])
                eventually(lambda: self.meter.now == 2)
                self.assertEqual([job.status().state for job in jobs], ["running", "running"])
                self.assertEqual([share.held for share in slots_of(low)[0]._shares], [0, 2])

    def check_limit(self, limit: int, concurrencies: list[int | None], each: int, **options: Any) -> None:
        """Fill the slots, and see that the other jobs are left to other workers and lose no attempt."""
        tasks = [self.task(i, self.hold, **({"concurrency": n} if n else {})) for i, n in enumerate(concurrencies)]
        jobs = [task.enqueue(i) for task in tasks for i in range(each)]
        with self.working(**options):
            eventually(lambda: self.meter.now >= limit, lambda: f"{self.meter.now} are running")
            time.sleep(0.2 * SLOWDOWN)
            self.assertEqual(self.meter.peak, limit)
            eventually(lambda: sum(job.status().state == "running" for job in jobs) == limit)
            self.release.set()
            for job in jobs:
                job.wait(PATIENCE)
        self.assertEqual((self.meter.peak, {job.status().attempts for job in jobs}), (limit, {1}))

    def test_wait_raises_when_the_waiting_job_is_canceled(self) -> None:
        began = threading.Event()
        errors: list[type[Exception]] = []

        def run_child(n: int) -> None:
            began.set()
            self.hold(n)

        child, cleanup = self.task("child", run_child), self.task("cleanup", lambda n: n)

        def parent(n: int) -> None:
            try:
                child.enqueue(n).wait(PATIENCE / 2)
            except Exception as error:
                self.release.set()
                cleanup.using(delay=0.2).enqueue(n).wait(PATIENCE / 2)  # this wait is not interrupted
                errors.append(type(error))
                raise

        job = self.task("parent", parent).enqueue(1)
        with self.working(max_running=1):  # so the child begins only when the parent waits
            self.assertTrue(began.wait(PATIENCE))
            job.cancel()
            eventually(lambda: job.status().state == "canceled")
        self.assertEqual(errors, [JobCanceled])

    def test_the_default_is_20(self) -> None:
        self.check_limit(20, [None] * 4, 7)

    def test_the_default_is_the_sum_of_the_concurrencies_that_were_set(self) -> None:
        self.check_limit(22, [11, 11, None], 9)

    def test_a_concurrency_for_the_whole_worker_counts_once(self) -> None:
        self.check_limit(21, [None] * 2, 13, concurrency=21)

    def test_there_can_be_no_limit(self) -> None:
        self.check_limit(21, [None] * 3, 7, max_running=math.inf)

    def test_an_invalid_limit_is_refused(self) -> None:
        self.task("any", self.hold)
        invalid: Any
        for invalid in (0, -1, 1.5, "3", math.nan):
            with self.subTest(invalid), self.assertRaisesRegex((TypeError, ValueError), "max_running must be"):
                self.regent.work(max_running=invalid)

    def test_a_full_worker_stops_leasing(self) -> None:
        requests: list[httpx.Request] = []
        self.regent.rest.get_httpx_client().event_hooks["request"] = [requests.append]
        first, second = self.task("first", self.hold), self.task("second", self.hold)
        first.enqueue(0)
        with self.working(max_running=1):
            eventually(lambda: self.meter.now)
            waiting = [task.enqueue(1) for task in (first, second)]

            def is_quiet() -> bool:
                requests.clear()
                time.sleep(1.2)
                popped = any("/pop/" in request.url.path for request in requests)
                return not popped and {job.status().state for job in waiting} == {"pending"}

            eventually(is_quiet)
            self.release.set()
            for job in waiting:
                job.wait(PATIENCE)

    def test_quick_jobs_keep_their_share_beside_slow_ones(self) -> None:
        finish, started, done = threading.Semaphore(0), list[int](), list[int]()

        def slow(n: int) -> None:
            started.append(n)
            while not (self.release.is_set() or finish.acquire(timeout=0.02)):
                pass

        def brief(n: int) -> None:
            time.sleep(0.005)
            done.append(n)

        def offer_a_slot() -> None:
            eventually(lambda: len(done) == 10 or wants_a_slot(quick))
            earlier = len(started)
            finish.release()
            eventually(lambda: len(done) == 10 or len(started) > earlier)

        backlog, quick = self.task("slow", slow), self.task("quick", brief)
        for i in range(7):
            backlog.enqueue(i)
        with self.working(max_running=2):
            eventually(lambda: len(started) == 2)
            jobs = [quick.enqueue(i) for i in range(10)]
            time.sleep(0.6 * SLOWDOWN)  # its first lease has been released by now
            # One free slot is enough, unless a busy machine makes the task miss its turn.
            for _ in range(4):
                offer_a_slot()
            for job in jobs:
                job.wait(PATIENCE)

    def test_tasks_take_turns_for_one_slot(self) -> None:
        order: list[int] = []

        def run(task: int) -> None:
            if not order:  # the first pop of another task may be slow
                eventually(lambda: all(map(wants_a_slot, tasks)))
            order.append(task)
            time.sleep(0.12)

        tasks = [self.task(i, run) for i in range(3)]
        for i, task in enumerate(tasks * 6):
            task.enqueue(i % 3)
        with self.working(max_running=1):
            eventually(lambda: len(order) >= 12)
        self.assertEqual(set(order[:12]), {0, 1, 2}, order)

    def test_a_handler_that_waits_for_a_job_gives_up_its_slot(self) -> None:
        def child(n: int) -> int:
            with self.meter:
                return n

        def parent(n: int) -> Any:
            result = children.enqueue(n).wait()
            with self.meter:
                time.sleep(0.05)
            return result

        async def blocking_parent(n: int) -> Any:
            return children.enqueue(n).wait()

        children, parents = self.task("child", child), self.task("parent", parent)
        on_loop = self.task("blocking", blocking_parent)
        jobs = [parents.enqueue(n) for n in range(6)]
        with mock.patch("regent._worker._slots.STALL_TIME", math.inf), self.working(max_running=1):
            self.assertEqual([job.wait(PATIENCE) for job in jobs], list(range(6)))
            self.assertEqual(on_loop.enqueue(7).wait(PATIENCE), 7)
        self.assertEqual(self.meter.peak, 1)

    def test_the_default_has_a_reserve_for_when_all_slots_stay_held(self) -> None:
        self.enterContext(mock.patch("regent._registry._DEFAULT_MAX_RUNNING", 2))
        holder, other = self.task("holder", self.hold), self.task("other", lambda n: n)
        for i in range(4):
            holder.enqueue(i)
        with mock.patch("regent._worker._slots.STALL_TIME", math.inf), self.working():
            eventually(lambda: self.meter.now == 2)
            with self.assertLogs("regent") as logs, mock.patch("regent._worker._slots.STALL_TIME", 0.1):
                self.assertEqual([job.wait(PATIENCE) for job in [other.enqueue(n) for n in (1, 2, 3)]], [1, 2, 3])
            [warning] = [line for line in logs.output if "slots of" in line]
            self.assertRegex(warning, r"all 2 slots .* by '.*\.holder' \(2\); the other tasks")
            self.assertEqual(self.meter.peak, 2)

    def test_a_limit_that_was_set_holds_when_all_slots_stay_held(self) -> None:
        for i in range(4):
            self.task(i, self.hold).enqueue(0)
        self.enterContext(mock.patch("regent._worker._slots.STALL_TIME", 0.1))
        with self.assertLogs("regent") as logs, self.working(max_running=1):
            eventually(lambda: self.meter.now and any("no other job can start" in line for line in logs.output))
            time.sleep(0.5 * SLOWDOWN)
        self.assertEqual(self.meter.peak, 1)

    def test_the_worker_ends_when_abandoned_handlers_keep_all_slots(self) -> None:
        self.addCleanup(self.release.set)
        self.task("hung", self.hold, timeout=0.05).enqueue_many([0, 1])
        with mock.patch("regent._worker._slots.STALL_TIME", 0.1), self.assertRaises(HandlersAbandoned):
            self.regent.work(no_signals=True, max_running=1, grace=0.05)
        self.assertEqual(self.meter.peak, 1)

    def test_overdue_tasks_get_every_second_slot(self) -> None:
        slots = _slots.Slots(1, is_strict=True)
        shares = [_slots.Share(slots, name, None) for name in "Habc"]
        shares[0].note_popped(["high"])
        for share in shares:
            share.want(1)

        def next_holder() -> str:
            next(share for share in shares if share.held).release(1)
            return next(share.task for share in shares if share.held)

        self.assertEqual(next_holder() + next_holder(), "HH")
        with mock.patch("regent._worker._slots.STALL_TIME", 0):
            self.assertEqual("".join(next_holder() for _ in range(6)), "aHbHcH")

    def test_idle_tasks_have_no_threads_of_their_own(self) -> None:
        before = threading.active_count()
        tasks = [self.task(i, lambda n: n) for i in range(60)]
        with self.working():
            self.assertEqual(tasks[-1].enqueue(1).wait(PATIENCE), 1)
            eventually(lambda: threading.active_count() - before < 32)  # they share 20 for requests

    def test_a_rejected_pop_of_an_idle_task_ends_the_worker(self) -> None:
        worker, timer = self.regent.worker(), threading.Timer(PATIENCE, self.release.set)
        worker.add(self.task("idle", self.hold))
        timer.start()
        self.addCleanup(timer.cancel)
        rejection = mock.AsyncMock(return_value=httpx.Response(401, json={"error": "the key has been revoked"}))
        with (
            mock.patch("regent._transport._requests.Requests.send", rejection),
            self.assertRaisesRegex(RegentError, "revoked"),
        ):
            worker.run(stop=self.release, no_signals=True, max_running=1)

    def test_a_task_with_a_concurrency_of_one_keeps_its_thread(self) -> None:
        def run(_: int) -> int:
            time.sleep(0.02)
            return threading.get_ident()

        single, other = self.task("single", run, concurrency=1), self.task("other", run)
        jobs = [task.enqueue(i) for i in range(6) for task in (single, other)]
        with self.working(max_running=4):
            self.assertEqual(len({job.wait(PATIENCE) for job in jobs[::2]}), 1)

    def test_asyncio(self) -> None:
        async def main() -> list[int]:
            async with AsyncRegent(URL) as regent:

                @regent.task(f"{self.id()}.child")
                def child(n: int) -> int:
                    with self.meter:
                        time.sleep(0.02)
                    return n

                @regent.task(f"{self.id()}.parent")
                async def parent(n: int) -> int:
                    children = [await child.enqueue(n), await child.enqueue(1)]
                    total = sum(await asyncio.gather(*(job.wait() for job in children)))
                    with self.meter:
                        await asyncio.sleep(0.02)
                    return total

                jobs, stop = [await parent.enqueue(n) for n in range(5)], asyncio.Event()
                worker = asyncio.create_task(regent.work(stop=stop, no_signals=True, max_running=2))
                try:
                    return [await job.wait(PATIENCE) for job in jobs]
                finally:
                    stop.set()
                    await worker

        with mock.patch("regent._worker._slots.STALL_TIME", math.inf):
            self.assertEqual(asyncio.run(main()), [1, 2, 3, 4, 5])
        self.assertLessEqual(self.meter.peak, 2)
