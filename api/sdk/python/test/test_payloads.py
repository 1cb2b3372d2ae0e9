"""Typed payloads. Runs against the server at REGENT_URL."""

import enum
import os
import threading
import unittest
from dataclasses import dataclass, field
from datetime import UTC, date, datetime
from decimal import Decimal
from typing import Any
from uuid import UUID

import pydantic

from regent import Item, Message, Regent

URL = os.environ["REGENT_URL"]


class Size(enum.Enum):
    LARGE = "large"


class Customer(pydantic.BaseModel):
    name: str = pydantic.Field(alias="fullName")
    born: date


@dataclass
class Order:
    id: UUID
    total: Decimal
    placed: datetime
    customer: Customer | None
    sizes: dict[int, Size]
    parts: list["Order"] = field(default_factory=list)


PART = Order(UUID(int=1), Decimal("0.10"), datetime(2026, 1, 2, tzinfo=UTC), None, {})
CUSTOMER = Customer(fullName="A", born=date(2000, 2, 29))
ORDER = Order(UUID(int=2), Decimal("12345678901234567890.01"), PART.placed, CUSTOMER, {7: Size.LARGE}, [PART])


class Payloads(unittest.TestCase):
    def setUp(self) -> None:
        self.regent, self.queue, self.stop = self.enterContext(Regent(URL)), self.id(), threading.Event()

    def test_a_handler_receives_its_annotated_type_and_a_mismatch_is_dead_lettered(self) -> None:
        seen: list[Order] = []
        errors: list[str] = []

        def handle(m: Message[Order]) -> None:
            seen.append(m.value)
            self.stop.set()

        self.regent.push(self.queue, Item({"total": "much"}), Item({"id": 1}), Item({}), Item(ORDER))
        with self.assertLogs("regent"):
            self.regent.consume(self.queue, handle, stop=self.stop, on_error=lambda e, _: errors.append(repr(e)))
        self.assertEqual(seen, [ORDER])
        self.assertRegex("\n".join(errors), r"^DeadLetter.*total: .*\nDeadLetter.*id: expected str.*\nDeadLetter.*$")

    def test_other_languages_receive_plain_json(self) -> None:
        seen: list[Any] = []

        def handle(messages: list[Message]) -> None:
            seen.extend(m.value for m in messages)
            self.stop.set()

        self.regent.push(self.queue, Item(CUSTOMER), Item([PART.id, PART.total, PART.placed]))
        self.regent.consume_batch(self.queue, handle, stop=self.stop)
        scalars = ["00000000-0000-0000-0000-000000000001", "0.10", "2026-01-02T00:00:00+00:00"]
        self.assertEqual(seen, [{"fullName": "A", "born": "2000-02-29"}, scalars])

    def test_a_type_without_a_decoder_is_rejected_before_any_message_is_taken(self) -> None:
        with self.assertRaisesRegex(TypeError, "cannot be decoded as .*Thread"):
            self.regent.consume(self.queue, print, value_type=list[threading.Thread])

    def test_a_closed_client_makes_no_request(self) -> None:
        with Regent(URL) as regent:
            regent.push(self.queue, Item(1))
        with self.assertRaisesRegex(RuntimeError, "closed"):
            regent.push(self.queue, Item(1))
