"""Draws async functions with steps, and compares their effects under capture with those of a run without replays."""

import asyncio
import collections
import contextlib
import functools
import itertools
import logging
import random
import unittest
from typing import Any

from regent import ChildFailed, DeadLetter, Regent, StepFailed, asleep, astep
from regent.testing import capture

Call = tuple[Any, ...]
RETRY_LIMIT = 2


class Program:
    def __init__(self, seed: int):
        self.random, self.names = random.Random(seed), map(str, itertools.count())
        self.calls = self.draw(depth=3)

    def draw(self, depth: int) -> list[Call]:
        return [self.draw_call(depth) for _ in range(self.random.randint(1, 3))]

    def draw_call(self, depth: int) -> Call:
        kind = self.random.choice(["step", "child", "sleep", *["try", "try", "gather", "group"][: 4 * depth]])
        if kind == "try":
            return kind, self.draw(depth - 1), self.draw(depth - 1), self.random.random() < 0.3
        if kind in ("gather", "group"):
            inner = self.random.choice(["step", "child"])
            return kind, [[self.leaf(inner) for _ in range(self.random.randint(1, 2))] for _ in range(3)]
        return self.leaf(kind)

    def leaf(self, kind: str) -> Call:
        """The last member is the number of times that it fails."""
        return kind, next(self.names), 0 if kind == "sleep" else self.random.choice([0, 0, 0, 1, 2, RETRY_LIMIT + 1])


def expect(calls: list[Call], effects: list[str]) -> bool:
    """Report whether the calls succeed."""
    for kind, *members in calls:
        if kind == "try":
            succeeds = expect(members[0], effects) or (expect(members[1], effects) and not members[2])
        elif kind in ("gather", "group"):
            succeeds = sum(expect(branch, effects) for branch in members[0]) == len(members[0])
        elif (succeeds := members[1] <= RETRY_LIMIT) and kind != "sleep":
            effects.append(members[0])
        if not succeeds:
            return False
    return True


class Drawn(unittest.TestCase):
    def test_replays_change_no_effect(self) -> None:
        self.addCleanup(logging.disable, logging.NOTSET)
        logging.disable(logging.WARNING)
        for seed in range(100):
            with self.subTest(seed=seed), Regent("http://127.0.0.1:1") as regent, capture(regent) as jobs:
                calls, expected = Program(seed).calls, list[str]()
                state = "completed" if expect(calls, expected) else "dead_letter"
                self.effects, self.errors = list[str](), collections.Counter[str]()
                self.child: Any = regent.task("child", retry_limit=RETRY_LIMIT)(self.act)
                job = regent.task("parent", steps=True, retry_limit=RETRY_LIMIT)(self.perform).enqueue(calls)
                while job.status().state not in ("completed", "dead_letter"):
                    with contextlib.suppress(OSError, DeadLetter):
                        jobs.run(scheduled=True)
                self.assertEqual((job.status().state, sorted(self.effects)), (state, sorted(expected)), job.status())

    def act(self, call: Any) -> None:
        self.errors[call[0]] += 1
        if self.errors[call[0]] <= call[1]:
            raise OSError(call[0])
        self.effects.append(call[0])

    async def perform(self, calls: Any) -> None:
        for kind, *members in calls:
            if kind == "step":
                await astep(members[0], functools.partial(self.act, members), retry_limit=RETRY_LIMIT)
            elif kind == "child":
                await (await self.child.aspawn(members[0], members)).wait()
            elif kind == "sleep":
                await asleep(members[0], 3600)
            elif kind == "gather":
                await asyncio.gather(*map(self.perform, members[0]))
            elif kind == "group":
                async with asyncio.TaskGroup() as group:
                    for branch in members[0]:
                        group.create_task(self.perform(branch))
            else:
                await self.attempt(*members)

    async def attempt(self, calls: Any, handler: Any, rethrows: bool) -> None:
        try:
            await self.perform(calls)
        except* StepFailed, ChildFailed:
            await self.perform(handler)
            if rethrows:
                raise
