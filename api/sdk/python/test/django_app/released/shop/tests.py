"""They import the client late, so that IMPORTED_BY decides when it is made. By default that is with the views."""

import os
from typing import Any

from django.db import connection
from django.test import SimpleTestCase, TestCase, TransactionTestCase

from regent import Item
from regent.testing import drain, pushed

if os.environ.get("IMPORTED_BY") == "tests":
    from . import client  # noqa: F401


def leave_something(test: Any) -> None:
    from .client import regent

    test.assertEqual(pushed(regent, "orders"), [])
    test.assertEqual((regent.kv("shop").get("key"), regent.timers("orders").get("timer")), (None, None))
    test.assertEqual(regent.push("orders", Item(1, id="the same in each test"))[0].status, "queued")
    test.assertEqual(drain(regent, "orders", lambda _: None), 1)
    if os.environ.get("CONFIGURE"):
        with connection.cursor() as cursor:
            cursor.execute("SELECT queen.get_queue_v1('orders') -> 'options' ->> 'retryLimit'")
            test.assertEqual(cursor.fetchone()[0], "7")
    regent.push("orders", Item("left"))
    regent.kv("shop").put("key", 1)
    regent.timers("orders").schedule("timer", 1, delay=3600)


class RolledBack(TestCase):
    def test_1_without_a_server(self) -> None:
        self.assertContains(self.client.get("/"), "queued")

    def test_2(self) -> None:
        leave_something(self)

    test_3 = test_2


class Committed(TransactionTestCase):
    def test_1_without_a_server(self) -> None:
        self.assertContains(self.client.get("/"), "queued")

    test_2_without_a_server = test_1_without_a_server

    def test_3(self) -> None:
        leave_something(self)


class Worker(TransactionTestCase):
    def check(self) -> None:
        from .client import handled, regent

        regent.push("mail", Item("of the test"))
        self.assertEqual(handled.get(timeout=120), "of the test")


class WithoutDatabase(SimpleTestCase):
    def check(self) -> None:
        """It runs only by its name, because Django must not have made a test database."""
        from .client import regent

        self.assertRaisesRegex(RuntimeError, "a test must not use the database", regent.push, "orders", Item(1))
