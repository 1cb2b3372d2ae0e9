"""The job that follows an order from its placement to the warehouse."""

from collections.abc import Callable

from sqlalchemy import Engine
from sqlalchemy.orm import Session, sessionmaker

from regent import Regent, SignalTimeout, Task

from .database import Order
from .events import publish

PAID = "paid"  # the signal that a payment sends to its order's job


def define_fulfill(
    regent: Regent, engine: Engine, send_mail: Callable[[str, str], None], seconds_to_pay: float = 1800
) -> Task[int, None]:
    sessions = sessionmaker(engine)

    def cancel_if_unpaid(session: Session, id: int) -> bool:
        """The status decides, because the customer can pay after the timeout and before this runs."""
        order = session.get_one(Order, id, with_for_update=True)
        if order.status == "placed":
            order.status = "canceled"
            publish(regent.within(session), order)
        return order.status == "canceled"

    @regent.task("fulfillment", steps=True)
    def fulfill(id: int) -> None:
        try:
            regent.wait_for_signal(PAID, timeout=seconds_to_pay)
        except SignalTimeout:
            if regent.step("cancel", lambda session: cancel_if_unpaid(session, id), transaction=sessions.begin):
                return
        regent.step("ship", lambda: send_mail("warehouse", f"Ship order {id}."))

    return fulfill
