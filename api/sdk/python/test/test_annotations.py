"""Annotations that name, without quotes, a later definition or one that only the type checker imports."""

import functools
import multiprocessing
import unittest
from collections.abc import Callable
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, Protocol

from regent import Message, Regent, step
from regent._core._decoders import handler_value_type
from regent.testing import capture

if TYPE_CHECKING:
    from decimal import Decimal


@dataclass
class Order:
    customer: str


OrderMessage = Message[Order]


def logged[**P, R](function: Callable[P, R]) -> Callable[P, R]:
    @functools.wraps(function)
    def wrapper(*args: P.args, **kwargs: P.kwargs) -> R:
        return function(*args, **kwargs)

    return wrapper


class Deferred(unittest.TestCase):
    def setUp(self) -> None:
        self.regent = self.enterContext(Regent("http://127.0.0.1:1"))
        self.jobs = self.enterContext(capture(self.regent))

    def test_the_key_function_of_a_payload(self) -> None:
        def customer_of(order: Order) -> str | Decimal:
            return order.customer

        key: Any = customer_of

        @self.regent.task("ship", unique=key)
        @logged
        def ship(order: Order) -> None: ...

        self.assertEqual([ship.enqueue(Order(name)).duplicate for name in "aba"], [False, False, True])

    def test_the_key_function_of_several_arguments(self) -> None:
        def by_name(customer: str | Decimal) -> str:
            return str(customer)

        def by_position(first: str | Decimal, second: int) -> str:
            return str(first)

        def pay(customer: str, cents: int) -> None: ...

        for key in by_name, by_position:
            task = self.regent.task(key.__name__, unique=key)(pay)
            self.assertEqual([task.enqueue(name, i).duplicate for i, name in enumerate("aba")], [False, False, True])

    def test_a_step_needs_only_its_return_annotation(self) -> None:
        def load(price: Decimal | None = None) -> Order:
            return Order("a")

        results = []

        @self.regent.task("ship", steps=True)
        def ship(number: int) -> None:
            results.append(step("load", load))

        ship.enqueue(1)
        self.jobs.run()
        self.assertEqual(results, [Order("a")])

    def test_a_handler_needs_only_the_annotation_of_its_message(self) -> None:
        def typed(message: Message[Order]) -> Decimal | None: ...

        def untyped(message: Message) -> Decimal | None: ...

        def unknown(message: Message[Decimal]) -> None: ...

        self.assertEqual([handler_value_type(typed), handler_value_type(untyped)], [Order, Any])
        self.assertRaisesRegex(TypeError, "Decimal.*pass value_type", handler_value_type, unknown)

    def test_a_handler_may_name_its_message_by_an_alias(self) -> None:
        def one(message: OrderMessage) -> Decimal | None: ...

        def batch(messages: list[OrderMessage], price: Decimal | None = None) -> None: ...

        self.assertEqual([handler_value_type(one), handler_value_type(batch)], [Order, Order])

    def test_another_annotation_may_be_valid_only_for_the_type_checker(self) -> None:
        def no_operator(message: Message[Order], lock: multiprocessing.Lock | None = None) -> None: ...  # type: ignore[valid-type]

        def no_attribute(message: Message[Order], info: functools._CacheParameters | None = None) -> None: ...

        self.assertEqual([handler_value_type(no_operator), handler_value_type(no_attribute)], [Order, Order])

    def test_a_local_class_beside_an_unknown_name(self) -> None:
        @dataclass
        class Refund:
            cents: int

        received = []

        @self.regent.task("refund")
        def refund(payload: Refund, message: Message[Decimal]) -> None:
            received.append(payload)

        refund.enqueue(Refund(5))
        self.jobs.run()
        self.assertEqual(received, [Refund(5)])

    def test_the_members_of_a_protocol_for_the_message(self) -> None:
        class CountedMessage(Protocol):
            attempt: int | Decimal

        attempts = []

        def ship(number: int, message: CountedMessage) -> None:
            attempts.append(message.attempt)

        task: Any = self.regent.task("ship")(ship)
        task.enqueue(1)
        self.jobs.run()
        self.assertEqual(attempts, [1])
