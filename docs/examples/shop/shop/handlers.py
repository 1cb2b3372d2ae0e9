"""What the workers do. A message can be delivered again after a failure, and each handler allows for that."""

from collections.abc import Callable
from dataclasses import dataclass
from datetime import timedelta

from sqlalchemy import Engine, func, select
from sqlalchemy.dialects.postgresql import insert
from sqlalchemy.orm import Session

from regent import Message, Regent

from .database import Account, Order
from .events import OrderChanged


@dataclass
class Handlers:
    regent: Regent
    engine: Engine
    send_mail: Callable[[str, str], None]  # takes the recipient and the text

    def notify_customer(self, message: Message[OrderChanged]) -> None:
        """A mail cannot be part of a transaction, so after a crash it may be sent twice. An exception is retried."""
        order = message.value
        self.send_mail(order.customer, f"Your order {order.id} is {order.status}.")

    def award_points(self, message: Message[OrderChanged]) -> None:
        """Adding twice would be wrong, so the ack commits together with the points."""
        order = message.value
        if order.status != "paid":
            return
        points = order.cents // 100
        with Session(self.engine) as session, session.begin():
            session.execute(
                insert(Account)
                .values(customer=order.customer, points=points)
                .on_conflict_do_update(index_elements=[Account.customer], set_={"points": Account.points + points})
            )
            self.regent.within(session).ack(message)

    def report_sales(self, message: Message[None]) -> None:
        """The period ends at the time of the message, so a retry reports the same figures."""
        end = message.info.created_at
        sales = select(func.count(), func.sum(Order.cents)).where(
            Order.paid_at > end - timedelta(days=1), Order.paid_at <= end
        )
        with Session(self.engine) as session:
            orders, cents = session.execute(sales).one()
        self.send_mail("owner", f"Paid orders in 24 hours: {orders}, for ${(cents or 0) / 100:.2f}.")
