import time

import pytest
from flask.testing import FlaskClient
from shop.events import DEADLINES, ORDERS, REPORTS, OrderChanged
from shop.handlers import Handlers
from shop.web import create_app
from sqlalchemy import Engine, event
from sqlalchemy.exc import DBAPIError

from regent import Item, Message, Regent
from regent.testing import assert_not_pushed, assert_pushed, drain, message, pushed

Mails = list[tuple[str, str]]
KETTLE = {"customer": "customer-4", "product": "kettle"}


def wait_for_timers(regent: Regent, queue: str) -> None:
    deadline = time.monotonic() + 30
    while regent.timers(queue).list():
        assert time.monotonic() < deadline
        time.sleep(0.05)


def test_an_order_is_published_with_a_deadline(web: FlaskClient, regent: Regent) -> None:
    assert web.post("/orders", data=KETTLE).status_code == 201
    assert_pushed(regent, ORDERS, OrderChanged(1, "customer-4", 4900, "placed"), partition="customer-4")
    assert regent.timers(DEADLINES).get("order-1")


def test_an_order_that_does_not_commit_leaves_nothing(web: FlaskClient, regent: Regent, engine: Engine) -> None:
    @event.listens_for(engine, "commit")
    def fail(_: object) -> None:
        raise ConnectionError

    assert web.post("/orders", data=KETTLE).status_code == 500
    event.remove(engine, "commit", fail)
    assert web.get("/orders/1").status_code == 404
    assert_not_pushed(regent, ORDERS)
    assert regent.timers(DEADLINES).list() == []


def test_paying_cancels_the_deadline(web: FlaskClient, regent: Regent) -> None:
    web.post("/orders", data=KETTLE)
    assert [web.post("/orders/1/payment").status_code for _ in range(2)] == [200, 409]
    assert [m.value["status"] for m in pushed(regent, ORDERS)] == ["placed", "paid"]
    assert regent.timers(DEADLINES).list() == []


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


def test_an_unpaid_order_is_canceled(regent: Regent, engine: Engine, handlers: Handlers) -> None:
    web = create_app(regent, engine, seconds_to_pay=0).test_client()
    web.post("/orders", data=KETTLE)
    wait_for_timers(regent, DEADLINES)
    assert drain(regent, DEADLINES, handlers.cancel_unpaid) == 1
    assert_pushed(regent, ORDERS, OrderChanged(1, "customer-4", 4900, "canceled"))
    assert web.post("/orders/1/payment").status_code == 409


def test_a_deadline_does_not_cancel_a_paid_order(web: FlaskClient, handlers: Handlers) -> None:
    web.post("/orders", data=KETTLE)
    web.post("/orders/1/payment")
    handlers.cancel_unpaid(message(1))
    assert web.get("/orders/1").json == {"id": 1, "product": "kettle", "status": "paid"}


def test_the_report_counts_paid_orders(web: FlaskClient, regent: Regent, handlers: Handlers, mails: Mails) -> None:
    web.post("/orders", data=KETTLE)
    web.post("/orders", data=KETTLE)
    web.post("/orders/2/payment")
    regent.push(REPORTS, Item(None))
    drain(regent, REPORTS, handlers.report_sales)
    assert mails[0] == ("owner", "Paid orders in 24 hours: 1, for $49.00.")
