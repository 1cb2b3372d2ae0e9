"""Child jobs. Runs against the server at REGENT_URL and its database."""

import collections
import contextlib
import json
import sys
import time
from collections.abc import AsyncIterator, Iterator
from typing import Any, assert_type

import httpx
from patience import PATIENCE, eventually
from test_steps import HOUR, StepsCase
from test_tasks import URL, Email

from regent import (
    ChildFailed,
    ChildTimeout,
    Outgoing,
    Regent,
    Suspended,
    asleep,
    astep,
    current_job,
    step,
    wait_for_signal,
)


class Children(StepsCase):
    def chunks(self, forward: bool = True) -> list[tuple[int, int, bool]]:
        """Return a list that receives the position and the size of each chunk, and whether it is the last."""
        found: list[tuple[int, int, bool]] = []

        def respond(request: httpx.Request) -> httpx.Response | None:
            if not request.url.path.endswith("/journal/spawn"):
                return None
            body = json.loads(request.content)
            found.append((body["position"], len(body["jobs"]), body["last"]))
            return None if forward else httpx.Response(200, json={"canceled": False})

        self.intercept(respond)
        return found

    def idle_task(self) -> Any:
        """Return a task that no worker runs."""
        return self.enterContext(Regent(URL)).task(self.name + "idle")(lambda payload: payload)

    def test_results_have_their_types_and_each_child_its_options(self) -> None:
        @self.regent.task(self.name + "address")
        def address(to: str, number: int) -> Email:
            return Email(to + current_job().message.headers.get("suffix", ""), number)

        @self.regent.task(self.name + "count", priority="low")
        def count(email: Email) -> int:
            self.ran.append(current_job().message.headers["regent-priority"])
            return email.number

        def body(_: int) -> int:
            jobs = [address.using(delay=0.1, headers={"suffix": "!"}).prepare("a", 1), address.prepare("b", number=2)]
            emails = assert_type(address.spawn_many("many", jobs).results(), list[Email])
            self.assertEqual(emails, [Email("a!", 1), Email("b", 2)])
            self.assertEqual(count.spawn_many("none", []).results(), [])
            self.assertEqual(address.spawn_many("single", [address.prepare("d", 4)]).results(), [Email("d", 4)])
            email = address.spawn("one", "c", number=3).result()
            return assert_type(count.spawn("count", email, id="mine").result(), int)

        job = self.task(body, retry_limit=0).enqueue(1)
        with self.working():
            self.assertEqual((job.wait(PATIENCE), self.ran), (3, ["low"]))

    def test_failed_children_and_lost_outputs(self) -> None:
        child = self.task(lambda size: "x" * (size // bool(size)), "child", retry_limit=0)

        def body(sizes: list[int]) -> object:
            children = child.spawn_many("parts", sizes)
            try:
                return children.results()
            except ChildFailed as error:
                outcomes = [(o.state, o.output, o.output_lost, (o.error or "")[:10]) for o in children.outcomes()]
                return [str(error), error.completed, error.failed, *outcomes]

        failed, lost = self.task(body).enqueue_many([[1, 0], [70_000]])
        with self.assertLogs("regent", "WARNING"), self.working():
            outcomes = [["completed", "x", False, ""], ["dead_letter", None, False, "ZeroDivisi"]]
            text, *rest = failed.wait(PATIENCE)
            self.assertRegex(text, f"^1 of the 2 children of 'parts' failed.*{child.name}.*ZeroDivisionError")
            self.assertEqual(rest, [1, 1, *outcomes])
            text, *rest = lost.wait(PATIENCE)
        self.assertRegex(text, "output of child 0 of 'parts' is lost.*64 KiB")
        self.assertEqual(rest, [1, 0, ["completed", None, True, "ValueError"]])

    def test_a_redrive_of_the_child_and_then_its_parent(self) -> None:
        broken = [True]
        child = self.task(lambda n: self.note(n)() and 1 // (not broken), "child", retry_limit=0)
        job = (task := self.task(lambda _: child.spawn_many("parts", [0, 1]).results())).enqueue(1)
        with self.assertLogs("regent", "ERROR"), self.working():
            self.dead_letter(job, "^regent.ChildFailed")
            broken.clear()
            for each in child, task:
                each.jobs(state="dead_letter").redrive()
            self.assertEqual(job.wait(PATIENCE), [0, 1])
        self.assertCountEqual(self.ran, [0, 1, 1])

    def test_children_continue_after_a_timeout(self) -> None:
        child = self.task(lambda _: wait_for_signal("go"), "child")

        def body(_: int) -> object:
            handle = child.spawn("child", 1)
            with contextlib.suppress(ChildTimeout):
                handle.wait(timeout=0.05)
            step(
                "nudge", lambda: [child.job(each.reference).send_signal("go", each.state) for each in handle.outcomes()]
            )
            return handle.result(HOUR)

        job = self.task(body).enqueue(1)
        with self.working():
            self.assertEqual(job.wait(PATIENCE), "unfinished")

    def test_results_of_several_pages_after_an_interrupted_spawn(self) -> None:
        def items() -> Iterator[int]:
            self.ran.append("read")
            if current_job().attempt == 1:
                yield from range(1001)
                raise OSError
            yield from [1001, *range(1000, 0, -1), 5]

        child = self.task(lambda n: n, "child", steps=False)
        job = self.task(lambda _: child.spawn_many("parts", items()).results()).enqueue(1)
        with self.assertLogs("regent", "WARNING"), self.working():
            results = job.wait(PATIENCE)
        self.assertEqual(collections.Counter(results), collections.Counter([*range(1002), 5]))
        self.assertEqual((results[:1000], self.ran), (list(range(1000)), ["read"] * 2))

    def test_the_limits_of_a_chunk_and_its_push_middleware(self) -> None:
        @contextlib.contextmanager
        def middleware(messages: list[Outgoing]) -> Iterator[None]:
            yield
            self.ran.append(len(messages))

        child = self.enterContext(Regent(URL, push_middleware=[middleware])).task(self.name + "idle")(lambda x: x)
        chunks = self.chunks(forward=False)
        job = self.task(lambda _: bool(child.spawn_many("a", [0] * 1001 + ["x" * 600_000] * 2))).enqueue(1)
        with self.working():
            job.wait(PATIENCE)
        self.assertEqual((chunks, self.ran), ([(0, 1000, False), (1000, 2, False), (1002, 1, True)], [1000, 2, 1]))

    def test_a_generator_needs_memory_only_for_a_chunk(self) -> None:
        child, chunks = self.idle_task(), self.chunks(forward=False)

        def items() -> Iterator[str]:
            for i in range(50_000):
                if i % 5000 == 0:
                    blocks.append(sys.getallocatedblocks())
                yield str(i)

        blocks: list[int] = []
        job = self.task(lambda _: bool(child.spawn_many("parts", items()))).enqueue(1)
        with self.working():
            job.wait(PATIENCE)
        self.assertEqual(sum(size for _, size, _ in chunks), 50_000)
        self.assertLess(blocks[-1] - blocks[1], 20_000)  # 40,000 items lie between them

    def test_children_start_while_a_generator_pauses_or_waits(self) -> None:
        child = self.task(lambda n: self.note(n)(), "child")

        def crawl() -> Iterator[object]:
            step("slow page", lambda: time.sleep(1.05))
            yield "slow"
            step("until it has run", lambda: eventually(lambda: self.ran))
            yield "before"
            with contextlib.suppress(Suspended):  # which must not look like the end of the items
                yield wait_for_signal("go")

        job = self.task(lambda _: child.spawn_many("parts", crawl()).results()).enqueue(1)
        with self.working():
            eventually(lambda: self.ran == ["slow", "before"])
            job.send_signal("go", "after")
            self.assertEqual(job.wait(PATIENCE), ["slow", "before", "after"])
        self.assertEqual(len(self.ran), 3)

    def test_an_async_generator(self) -> None:
        @self.regent.task(self.name + "child")
        async def double(number: int) -> int:
            return 2 * number

        async def crawl() -> AsyncIterator[int]:
            for page in range(3):
                await astep(f"page {page}", self.note(page))
                yield page
                await asleep(f"pause {page}", 0.05)

        async def body(_: int) -> object:
            children = await double.aspawn_many("parts", crawl())
            await children.wait()
            return assert_type(await children.results(), list[int]), [each.output async for each in children.outcomes()]

        job = self.task(body).enqueue(1)
        with self.working():
            self.assertEqual((job.wait(PATIENCE), self.ran), ([[0, 2, 4]] * 2, [0, 1, 2]))

    def test_a_cancellation_ends_an_endless_spawn(self) -> None:
        def items() -> Iterator[int]:
            task.job(current_job().reference).cancel()
            while True:
                yield 1

        child = self.idle_task()
        job = (task := self.task(lambda _: child.spawn_many("parts", items()).wait())).enqueue(1)
        with self.assertNoLogs("regent", "WARNING"), self.working():
            eventually(lambda: job.status().state == "canceled")

    def test_a_tree_runs_in_one_slot(self) -> None:
        task = self.task(lambda n: 1 + sum(task.spawn_many("parts", [n - 1] * 2 * (n > 0)).results()), concurrency=1)
        with self.working():
            self.assertEqual(task.enqueue(2).wait(PATIENCE), 7)
