import pytest
from flask.testing import FlaskClient
from shop.events import ORDERS, REPORTS, OrderChanged
from shop.handlers import Handlers
from sqlalchemy import Engine, event
from sqlalchemy.exc import DBAPIError

from regent import Item, Message, Regent, Task
from regent.testing import assert_not_pushed, assert_pushed, drain, pushed

Fulfill = Task[int, None]
Mails = list[tuple[str, str]]
KETTLE = {"customer": "customer-4", "product": "kettle"}


def test_an_order_is_published_and_gets_a_job(web: FlaskClient, regent: Regent, fulfill: Fulfill) -> None:
    assert web.post("/orders", data=KETTLE).status_code == 201
    assert_pushed(regent, ORDERS, OrderChanged(1, "customer-4", 4900, "placed"), partition="customer-4")
    assert [job.payload for job in fulfill.jobs()] == [1]


def test_an_order_that_does_not_commit_leaves_nothing(web: FlaskClient, regent: Regent, engine: Engine) -> None:
    @event.listens_for(engine, "commit")
    def fail(_: object) -> None:
        raise ConnectionError

    assert web.post("/orders", data=KETTLE).status_code == 500
    event.remove(engine, "commit", fail)
    assert web.get("/orders/1").status_code == 404
    assert_not_pushed(regent, ORDERS)
    assert_not_pushed(regent, "fulfillment")


def test_a_paid_order_is_shipped(web: FlaskClient, regent: Regent, fulfill: Fulfill, mails: Mails) -> None:
    web.post("/orders", data=KETTLE)
    assert [web.post("/orders/1/payment").status_code for _ in range(2)] == [200, 409]
    assert [m.value["status"] for m in pushed(regent, ORDERS)] == ["placed", "paid"]
    assert drain(regent, fulfill) == 1
    assert mails == [("warehouse", "Ship order 1.")]


def test_mails_stay_in_order_after_a_failure(web: FlaskClient, regent: Regent, engine: Engine, mails: Mails) -> None:
    def send_mail(recipient: str, text: str) -> None:
        if not errors:
            raise ConnectionError
        mails.append((recipient, text))

    errors: list[BaseException] = []
    web.post("/orders", data=KETTLE)
    web.post("/orders/1/payment")
    drain(regent, ORDERS, Handlers(regent, engine, send_mail).notify_customer, on_error=lambda e, _: errors.append(e))
    assert mails == [("customer-4", "Your order 1 is placed."), ("customer-4", "Your order 1 is paid.")]


def test_points_are_awarded_once(web: FlaskClient, regent: Regent, handlers: Handlers) -> None:
    def award_twice(m: Message[OrderChanged]) -> None:
        handlers.award_points(m)
        if m.value.status == "paid":
            with pytest.raises(DBAPIError):
                handlers.award_points(m)

    for id in (1, 2):
        web.post("/orders", data=KETTLE)
        web.post(f"/orders/{id}/payment")
    assert drain(regent, ORDERS, award_twice) == 4
    assert web.get("/customers/customer-4").json == {"points": 98}


def test_an_unpaid_order_is_canceled(web: FlaskClient, regent: Regent, fulfill: Fulfill, mails: Mails) -> None:
    web.post("/orders", data=KETTLE)
    assert drain(regent, fulfill) == 1
    assert mails == []
    assert_pushed(regent, ORDERS, OrderChanged(1, "customer-4", 4900, "canceled"))
    assert web.post("/orders/1/payment").status_code == 409


def test_a_timeout_does_not_cancel_a_paid_order(
    web: FlaskClient, regent: Regent, fulfill: Fulfill, mails: Mails
) -> None:
    web.post("/orders", data=KETTLE)
    fulfill.enqueue(1)  # a second job gets no signal, as if the payment came just after its timeout
    web.post("/orders/1/payment")
    assert drain(regent, fulfill) == 2
    assert mails == [("warehouse", "Ship order 1.")] * 2
    assert web.get("/orders/1").json == {"id": 1, "product": "kettle", "status": "paid"}


def test_the_report_counts_paid_orders(web: FlaskClient, regent: Regent, handlers: Handlers, mails: Mails) -> None:
    web.post("/orders", data=KETTLE)
    web.post("/orders", data=KETTLE)
    web.post("/orders/2/payment")
    regent.push(REPORTS, Item(None))
    drain(regent, REPORTS, handlers.report_sales)
    assert mails[0] == ("owner", "Paid orders in 24 hours: 1, for $49.00.")
