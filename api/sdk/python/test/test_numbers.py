"""Numeric arguments. Runs against the server at REGENT_URL."""

import asyncio
import math
import os
import threading
import unittest
from collections.abc import Callable
from typing import Any

from regent import AsyncRegent, Batcher, ConfigureOptions, Item, Regent, RegentError, Transaction
from regent.testing import drain, drain_batch, message

URL = os.environ["REGENT_URL"]
regent = Regent(URL)
kv, timers, queue = regent.kv("numbers"), regent.timers("numbers"), regent.queue("numbers")
stream = regent.stream("numbers", "numbers")

Calls = list[tuple[str, Callable[[Any], object]]]

FINITE: Calls = [
    ("ttl", lambda n: kv.put("k", 1, ttl=n)),
    ("expect", lambda n: kv.put("k", 1, expect=n)),
    ("expect", lambda n: kv.delete("k", expect=n)),
    ("delta", lambda n: kv.increment("k", n)),
    ("min", lambda n: kv.increment("k", min=n)),
    ("max", lambda n: kv.increment("k", max=n)),
    ("limit", lambda n: kv.list(limit=n)),
    ("delay", lambda n: timers.schedule("k", 1, delay=n)),
    ("limit", lambda n: timers.list(limit=n)),
    ("expect", lambda n: Transaction().put("n", "k", 1, expect=n)),
    ("expect", lambda n: Transaction().delete("n", "k", expect=n)),
    ("max", lambda n: Transaction().increment("n", "k", max=n)),
    ("delay", lambda n: Transaction().schedule("q", "k", 1, delay=n)),
    ("retryLimit", lambda n: queue.configure(ConfigureOptions(retry_limit=n))),
    ("max_concurrency", lambda n: queue.group().set_controls(max_concurrency=n)),
    ("rate_limit", lambda n: queue.group().set_controls(rate_limit=(1, n))),
    ("rate_limit", lambda n: queue.group().set_controls(rate_limit=n)),
    ("offset", lambda n: queue.group().dead_letter("p", n)),
    ("state_ttl", lambda n: regent.stream("s", "q", state_ttl=n)),
    ("batch", lambda n: stream.next(batch=n, wait=0)),
    ("wait", lambda n: stream.next(wait=n)),
    ("lease", lambda n: stream.next(lease=n, wait=0)),
    ("ripe_at_or_before", lambda n: stream.partitions(ripe_at_or_before=n)),
    ("attempt", lambda n: message(1, attempt=n)),
    ("linger", lambda n: Batcher(regent, "q", linger=n)),
]
LIMITS: Calls = [
    ("tries", lambda n: Regent(URL, tries=n).kv("numbers").get("k")),
    ("tries", lambda n: AsyncRegent(URL, tries=n)),
    ("timeout", lambda n: Regent(URL, timeout=n).kv("numbers").get("k")),
    ("timeout", lambda n: AsyncRegent(URL, timeout=n)),
    ("size", lambda n: Batcher(regent, "q", size=n)),
    ("give_up_after", lambda n: drain(regent, "numbers", print, give_up_after=n)),
]


class Numbers(unittest.TestCase):
    def test_the_error_names_the_argument(self) -> None:
        for calls, infinities in ((FINITE, [math.inf, -math.inf]), (LIMITS, [-math.inf])):
            for name, call in calls:
                for value in (math.nan, "5", *infinities):
                    with (
                        self.subTest(name=name, value=value),
                        self.assertRaisesRegex((TypeError, ValueError, RegentError), f"^{name} must be"),
                    ):
                        call(value)
        self.assertEqual((kv.get("k"), timers.list()), (None, []))

    def test_infinity_lifts_a_limit_of_the_client(self) -> None:
        unlimited: Any = math.inf
        client = Regent(URL, tries=unlimited, timeout=unlimited)
        with Batcher(client, "unlimited", size=unlimited):
            self.assertEqual(client.kv("unlimited").increment("k").value, 1)

    def test_the_error_names_the_option_of_a_loop(self) -> None:
        stop: Any = threading.Event()
        stop.set()
        client = AsyncRegent(URL)
        loops: list[Callable[..., object]] = [
            lambda **o: regent.consume("numbers", print, stop=stop, **o),
            lambda **o: regent.consume_batch("numbers", print, stop=stop, **o),
            lambda **o: stream.run(print, stop=stop, **o),
            lambda **o: asyncio.run(client.consume("numbers", print, stop=stop, **o)),
            lambda **o: drain_batch(regent, "numbers", print, **o),
        ]
        invalid: dict[str, list[object]] = {
            "batch": ["5", 1.5, math.inf],
            "lease": ["5", math.inf, None],
            "wait": ["5", -1, None],
            "concurrency": ["5", 0, 1.5, math.inf, None],
            "backoff": ["5", -1],
            "grace": ["5", -1, None],
            "timeout": ["5000", -1],
            "max_abandoned": ["5", 0, 1.5],
            "release_abandoned": ["false"],
            "name": ["x" * 256],
        }
        for name, values in invalid.items():
            for value in (math.nan, *values):
                for loop in loops[:-1] if name == "wait" else loops:
                    with self.subTest(name=name, value=value), self.assertRaisesRegex(Exception, f"^{name} must be"):
                        loop(**{name: value})

    def test_conflation_is_a_boolean_and_needs_a_group(self) -> None:
        text: Any = "false"
        with self.assertRaisesRegex(TypeError, "^conflation must be"):
            regent.consume("numbers", print, group="g", conflation=text)
        with self.assertRaisesRegex(ValueError, "^conflation needs a group"):
            regent.worker().handle("numbers", print, conflation=True)

    def test_a_loop_accepts_zero_and_infinity(self) -> None:
        regent.push(self.id(), Item(1), Item(2))
        accepted: list[Any] = [
            {"batch": 0, "lease": 60.5, "timeout": 0},
            {"backoff": math.inf, "grace": math.inf, "timeout": math.inf},
        ]
        for i, options in enumerate(accepted):
            self.assertEqual(drain(regent, self.id(), id, group=str(i), **options), 2)
