"""The shop's queues and their messages."""

from dataclasses import dataclass

from regent import DatabaseTransaction, Item

from .database import Order

ORDERS = "orders"  # an OrderChanged for each change of an order
REPORTS = "sales-reports"  # a message each morning


@dataclass
class OrderChanged:
    id: int
    customer: str
    cents: int
    status: str


def publish(tx: DatabaseTransaction, order: Order) -> None:
    """Announce the order's status if the transaction commits.

    Each customer has a partition. Workers see one customer's events in order, and a failure delays no other customer.
    """
    tx.push(ORDERS, Item(OrderChanged(order.id, order.customer, order.cents, order.status), partition=order.customer))
