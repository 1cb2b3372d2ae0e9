"""regent.testing. Starts the program REGENT_BIN, and otherwise runs against REGENT_URL and DATABASE_URL."""

import asyncio
import contextlib
import logging
import os
import subprocess
import sys
import tempfile
import threading
import time
import unittest
from dataclasses import dataclass
from decimal import Decimal
from pathlib import Path
from unittest import mock

import psycopg
from patience import PATIENCE, SLOWDOWN

from regent import AsyncRegent, HandlerTimeout, Item, Message, Postpone, Regent, check
from regent.rest.api.groups import list_consumer_groups
from regent.testing import Server, assert_not_pushed, assert_pushed, drain, drain_batch, message, pushed

URL = os.environ["REGENT_URL"]
regent = Regent(URL)


@dataclass
class Order:
    number: int
    total: Decimal


class Servers(unittest.TestCase):
    def setUp(self) -> None:
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.directory.chmod(0o755)  # PostgreSQL does not run as root

    def script(self, text: str) -> Path:
        path = self.directory / "regent"
        path.write_text(f"#!/bin/sh\n{text}\n")
        path.chmod(0o755)
        return path

    def test_a_server_is_private_and_leaves_nothing(self) -> None:
        with mock.patch.dict(os.environ, TMPDIR=str(self.directory)), Server() as server:
            with psycopg.connect(server.dsn) as connection:
                server.client.within(connection).push(self.id(), Item(1))
            assert_pushed(server.client, self.id(), 1)
            assert_not_pushed(regent, self.id())
            self.assertNotEqual(list(self.directory.iterdir()), [])
        self.assertEqual(list(self.directory.iterdir()), [])
        server.close()

    def test_a_killed_test_leaves_nothing(self) -> None:
        program = "import regent.testing; server = regent.testing.Server(); print('ready', flush=True); input()"
        environment = os.environ | {"TMPDIR": str(self.directory)}
        pipe = subprocess.PIPE
        with subprocess.Popen([sys.executable, "-c", program], env=environment, stdin=pipe, stdout=pipe) as test:
            self.assertEqual(test.stdout and test.stdout.readline(), b"ready\n")
            self.assertNotEqual(list(self.directory.iterdir()), [])
            test.kill()
        deadline = time.monotonic() + 60
        while list(self.directory.iterdir()) and time.monotonic() < deadline:
            time.sleep(0.05)
        self.assertEqual(list(self.directory.iterdir()), [])

    def test_failures_to_start_are_explained(self) -> None:
        with self.assertRaisesRegex(RuntimeError, "cannot run .*absent.*REGENT_BIN"):
            Server(self.directory / "absent")
        with self.assertRaisesRegex(RuntimeError, "printed b'hello.n'"):
            Server(self.script("echo hello"))
        with self.assertRaisesRegex(RuntimeError, "not ready after 0.1 s"):
            Server(self.script("exec cat"), timeout=0.1)
        self.script("echo no PostgreSQL >&2; exit 2")
        with (
            mock.patch.dict(os.environ, REGENT_BIN="", PATH=str(self.directory)),
            self.assertRaisesRegex(RuntimeError, "failed to start\nno PostgreSQL$"),
        ):
            Server()


class Assertions(unittest.TestCase):
    def test_pushed_returns_everything_and_creates_no_group(self) -> None:
        queue = self.id()
        self.assertEqual(pushed(regent, queue), [])
        regent.push(queue, Item(1, "b", "i", "k", {"h": "v"}), Item(2, "a"), Item(3, "b"))
        a, b, c = pushed(regent, queue)
        self.assertEqual([(m.value, m.partition, m.offset) for m in (a, b, c)], [(2, "a", 0), (1, "b", 0), (3, "b", 1)])
        self.assertEqual((b.transaction_id, b.key, b.headers, c.key, c.headers), ("i", "k", {"h": "v"}, None, {}))
        self.assertNotIn(queue, [g.queue_name for g in check(list_consumer_groups.sync_detailed(client=regent.rest))])
        self.assertEqual(drain(regent, queue, lambda _: None), 3)
        self.assertEqual(pushed(regent, queue), [a, b, c])

    def test_a_job_counts_while_it_is_being_moved_into_the_log(self) -> None:
        with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as connection:
            connection.execute("SELECT queen.define_job_queue_v1('moved', '{}')")

            def start_move() -> threading.Timer:
                connection.execute("SELECT queen.enqueue_v2('moved', '1')")
                connection.execute("BEGIN; SELECT queen.log_move_arrivals_step_v1()")
                commit = threading.Timer(0.3, connection.execute, ["COMMIT"])
                commit.start()
                return commit

            commit = start_move()
            handled = drain(regent, "moved", lambda _: None, group="g")
            commit.join()
            commit = start_move()
            stored = pushed(regent, "moved")
            commit.join()
        self.assertEqual((handled, len(stored)), (1, 2))

    def test_pushed_reads_all_pages(self) -> None:
        for start in range(0, 10_500, 3500):
            regent.push(self.id(), *(Item(n, "a") for n in range(start, start + 3500)))
        regent.push(self.id(), *(Item(n, f"p{n}") for n in range(10_500, 11_501)))
        self.assertEqual([m.value for m in pushed(regent, self.id())], list(range(11_501)))

    def test_assert_pushed_compares_json(self) -> None:
        queue = self.id()
        assert_not_pushed(regent, queue)
        with self.assertRaisesRegex(AssertionError, "no message 1; it has none$"):
            assert_pushed(regent, queue, 1)
        regent.push(queue, Item({"total": "9.50", "number": 1}, "a"), Item([1], "b"))
        self.assertEqual(assert_pushed(regent, queue, Order(1, Decimal("9.50"))).partition, "a")
        self.assertEqual(assert_pushed(regent, queue, (1.0,), "b").value, [1])
        listing = """it has 2:\n  {"total": "9.50", "number": 1} in partition 'a'\n  [1] in partition 'b'"""
        for value, partition in (([True], None), ([1, 2], None), ({"number": 1}, None), ([1], "a")):
            with self.assertRaises(AssertionError) as raised:
                assert_pushed(regent, queue, value, partition)
            self.assertIn(listing, str(raised.exception))
        with self.assertRaisesRegex(AssertionError, "should have no messages; it has 2"):
            assert_not_pushed(regent, queue)
        with self.assertRaisesRegex(TypeError, "must be a Regent"):
            assert_not_pushed(AsyncRegent(URL), queue)  # type: ignore[arg-type]

    def test_a_message_has_the_fields_of_a_delivered_one(self) -> None:
        delivered: list[Message] = []
        order = Order(1, Decimal(2))
        regent.push(self.id(), Item(order))
        drain(regent, self.id(), delivered.append)
        made, real = message(order).info.to_dict(), delivered[0].info.to_dict()
        different = {name for name in made | real if made.get(name, ...) != real.get(name, ...)}
        self.assertEqual(different, {"createdAt", "id", "leaseId", "partitionId", "transactionId"})
        self.assertEqual(made.keys(), real.keys())

        m = message(order, attempt=3, headers={"a": "b"}, partition="p")
        self.assertEqual((m.value, m.attempt, m.headers, m.info.partition), (order, 3, {"a": "b"}, "p"))
        with self.assertRaisesRegex(TypeError, "partiton"):
            message(1, partiton="p")


class Draining(unittest.TestCase):
    def setUp(self) -> None:
        self.queue = self.id()
        self.seen: list[object] = []
        regent.push(self.queue, Item(1), Item(2), Item(3))
        self.enterContext(mock.patch.object(logging.getLogger("regent"), "disabled", True))

    def fail_on_2(self, m: Message) -> None:
        self.seen.append(m.value)
        if m.value == 2:
            raise KeyError(m.attempt)

    def test_it_includes_what_handlers_push(self) -> None:
        def handle(m: Message[int]) -> None:
            self.seen.append(threading.current_thread())
            if m.value < 100:
                regent.push(self.queue, Item(m.value * 10, f"p{m.value}"))

        self.assertEqual(drain(regent, self.queue, handle, group="a"), 9)
        self.assertEqual(set(self.seen), {threading.current_thread()})
        self.assertEqual(drain(regent, self.queue, handle, group="a"), 0)
        self.assertEqual(drain(regent, self.queue, lambda _: None), 9)
        self.assertEqual(drain(regent, self.queue, lambda _: None, group="b", concurrency=3), 9)
        self.assertEqual(drain(regent, self.queue, handle, group="c", start="new"), 0)
        self.assertEqual(drain(regent, self.queue + " absent", handle), 0)

    def test_it_waits_for_a_handler_that_has_committed_its_ack(self) -> None:
        def handle(m: Message) -> None:
            with psycopg.connect(os.environ["DATABASE_URL"]) as connection:
                regent.within(connection).ack(m)
            if m.value == 3:
                time.sleep(0.3 * SLOWDOWN)
                regent.push(self.queue, Item(4))

        self.assertEqual(drain(regent, self.queue, handle), 4)

    def test_the_first_error_is_raised(self) -> None:
        with self.assertRaisesRegex(KeyError, "1"):
            drain(regent, self.queue, self.fail_on_2)
        self.assertEqual(self.seen, [1, 2])
        self.assertEqual(drain(regent, self.queue, lambda _: None), 2)

    def test_with_on_error_messages_are_retried_and_dead_lettered(self) -> None:
        attempts: list[object] = []
        regent.queue(self.queue).configure(retry_limit=3)
        self.assertEqual(drain(regent, self.queue, self.fail_on_2, on_error=lambda e, _: attempts.extend(e.args)), 2)
        self.assertEqual((self.seen, attempts), ([1, 2, 2, 2, 2, 3], [1, 2, 3, 4]))

    def test_giving_up_says_what_is_left(self) -> None:
        def handle(m: Message) -> None:
            raise Postpone(3600)

        with self.assertRaisesRegex(TimeoutError, r"after 0.3 s .*pending: 3.*\n  partition 'Default': 3 pending"):
            drain(regent, self.queue, handle, give_up_after=0.3)

    def test_the_first_check_can_precede_the_loop(self) -> None:
        start, crashes = threading.Thread.start, mock.Mock()

        def start_and_stall(thread: threading.Thread) -> None:
            start(thread)
            if threading.current_thread() is threading.main_thread():
                thread.join(0.5)
                crashes.assert_not_called()

        with mock.patch("threading.Thread.start", start_and_stall), mock.patch("threading.excepthook", crashes):
            self.assertEqual(drain(regent, self.queue, lambda m: None), 3)

    def test_batches_types_and_the_middleware_of_the_client(self) -> None:
        def handle(messages: list[Message[Decimal]]) -> None:
            self.seen.append([type(m.value) for m in messages])

        def note(delivery: object) -> contextlib.AbstractContextManager[None]:
            self.seen.append("middleware")
            return contextlib.nullcontext()

        with Regent(URL, handler_middleware=[note]) as client:
            self.assertEqual(drain_batch(client, self.queue, handle), 3)
        self.assertEqual(self.seen, ["middleware", [Decimal] * 3])

    def test_async_handlers(self) -> None:
        async def handle(_: object) -> None:
            self.seen.append(asyncio.get_running_loop())

        async def hang(_: Message) -> None:
            await asyncio.Event().wait()

        async def run() -> None:
            async with AsyncRegent(URL) as client:
                self.assertEqual(await drain(client, self.queue, handle), 3)
                self.assertEqual(await drain_batch(client, self.queue, handle, group="a"), 3)
                self.assertEqual(self.seen, [asyncio.get_running_loop()] * 4)
                with self.assertRaises(HandlerTimeout):
                    await drain(client, self.queue, hang, group="b", timeout=0.05, grace=PATIENCE)
                with self.assertRaisesRegex(TimeoutError, "not drained"):
                    await drain(client, self.queue, hang, group="c", give_up_after=0.2, grace=0)

        asyncio.run(run())
        self.assertEqual(drain(regent, self.queue, handle, group="d"), 3)
