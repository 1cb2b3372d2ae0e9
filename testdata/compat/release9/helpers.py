"""Written against the Python test helpers of release 9."""

from regent import Item, Message
from regent.testing import Server, assert_not_pushed, assert_pushed, drain, message

with Server() as server:
    regent = server.client
    assert server.dsn

    def bill(order: Message) -> None:
        if order.value > 0:
            regent.push("invoices", Item(order.value, headers=order.headers))

    bill(message(0))
    assert_not_pushed(regent, "invoices")

    regent.push("orders", Item(40, headers={"a": "b"}))
    assert drain(regent, "orders", bill) == 1
    assert assert_pushed(regent, "invoices", 40, partition="Default").headers == {"a": "b"}
print("PASS")
