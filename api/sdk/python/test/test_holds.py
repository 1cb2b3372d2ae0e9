"""The option hold of Postpone and RetryAfter in unit tests. The scenarios test it against a server."""

import contextlib
import pickle
import unittest
from collections.abc import Callable
from typing import Any

from regent import AsyncRegent, Postpone, Regent, RetryAfter, StepFailed, astep, step
from regent.testing import capture

URL, HOUR = "http://127.0.0.1:1", 3600


def throw(error: Exception) -> None:
    raise error


class Holds(unittest.TestCase):
    def check(self, call_partner: Callable[[], None], not_held: list[str]) -> None:
        """Let the job a1 call the partner, and check which of a2 and b1 run before the hold is lifted."""
        regent, ran = Regent(URL), list[str]()

        @regent.task("calls", steps=True, retry_limit=0, partition_by=lambda name: name[0])
        def call(name: str) -> None:
            call_partner() if name == "a1" else ran.append(name)

        with capture(regent) as jobs:
            first = call.enqueue("a1")
            with contextlib.suppress(RetryAfter, ExceptionGroup):
                jobs.run()
            first.cancel()
            call.enqueue("a2")
            call.enqueue("b1")
            jobs.run()
            self.assertEqual(ran, not_held)
            jobs.run(scheduled=True)
            self.assertEqual(sorted(ran), ["a2", "b1"])

    def test_in_a_step(self) -> None:
        self.check(lambda: step("call", lambda: throw(Postpone(HOUR, hold="key"))), ["b1"])

    def test_in_a_step_whose_failure_is_caught(self) -> None:
        def call_partner() -> None:
            with contextlib.suppress(StepFailed):
                step("call", lambda: throw(RetryAfter(HOUR, hold="task")))

        self.check(call_partner, [])

    def test_in_an_exception_group(self) -> None:
        for other in Postpone(2 * HOUR), OSError("another call has failed"):
            with self.subTest(other=other):
                group = ExceptionGroup("calls", [other, Postpone(HOUR, hold="key")])
                self.check(lambda group=group: throw(group), ["b1"])  # type: ignore[misc]

    def test_no_delay_holds_nothing(self) -> None:
        self.check(lambda: throw(RetryAfter(0, hold="task")), ["a2", "b1"])

    def test_an_unknown_hold_is_refused(self) -> None:
        wrong: Any
        for wrong in "queue", True, "":
            self.assertRaisesRegex(ValueError, "hold must be", Postpone, 1, hold=wrong)

    def test_it_survives_the_way_from_another_process(self) -> None:
        self.assertEqual(pickle.loads(pickle.dumps(RetryAfter(1, "busy", hold="key"))).hold, "key")


class AsyncHolds(unittest.IsolatedAsyncioTestCase):
    async def test_in_a_step(self) -> None:
        regent = AsyncRegent(URL)

        async def call_partner() -> None:
            raise Postpone(HOUR, hold="task")

        @regent.task("calls", steps=True)
        async def call(number: int) -> None:
            await astep("call", call_partner)

        with capture(regent) as jobs:
            await call.enqueue(1)
            await call.enqueue(2)
            await jobs.arun()
            self.assertEqual([job.state for job in jobs], ["postponed", "pending"])
