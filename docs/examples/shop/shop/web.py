"""The web application. It reaches Regent only through its own database transactions."""

import os
import re

from flask import Flask, Response, abort, jsonify, request
from sqlalchemy import Engine, func
from sqlalchemy.orm import Session, sessionmaker
from werkzeug.exceptions import HTTPException

from regent import Regent, Task

from .database import Account, Order, connect
from .events import publish
from .fulfillment import PAID, define_fulfill
from .mail import log_mail

PRICES = {"kettle": 4900, "teapot": 2500}  # in cents


def create_app(regent: Regent, engine: Engine, fulfill: Task[int, None]) -> Flask:
    app, sessions = Flask(__name__), sessionmaker(engine)

    @app.post("/orders")
    def place_order() -> tuple[Response, int]:
        customer, product = request.form.get("customer", ""), request.form.get("product", "")
        if not re.fullmatch("[a-z0-9-]{1,40}", customer):
            abort(400, "customer must have 1 to 40 lowercase letters, digits or hyphens")
        if product not in PRICES:
            abort(400, f"product must be one of: {', '.join(PRICES)}")
        with sessions.begin() as session:
            order = Order(customer=customer, product=product, cents=PRICES[product], status="placed")
            session.add(order)
            session.flush()  # assigns the id
            order.job = fulfill.using(within=session).enqueue(order.id).reference
            publish(regent.within(session), order)
            return _show(order), 201

    @app.post("/orders/<int(max=2147483647):id>/payment")
    def pay(id: int) -> Response:
        with sessions.begin() as session:
            order = _find(session, id, lock=True)
            if order.status != "placed":
                abort(409, f"the order is already {order.status}")
            order.status, order.paid_at = "paid", func.now()
            fulfill.job(order.job).send_signal(PAID, within=session)
            publish(regent.within(session), order)
            return _show(order)

    @app.get("/orders/<int(max=2147483647):id>")
    def show_order(id: int) -> Response:
        with sessions() as session:
            return _show(_find(session, id))

    @app.get("/customers/<customer>")
    def show_customer(customer: str) -> Response:
        with sessions() as session:
            account = session.get(Account, customer)
            return jsonify(points=account.points if account else 0)

    @app.errorhandler(HTTPException)
    def show_error(error: HTTPException) -> tuple[Response, int]:
        return jsonify(error=error.description), error.code or 500

    return app


def from_environment() -> Flask:
    regent, engine = Regent(os.environ["REGENT_URL"]), connect(os.environ["DATABASE_URL"])
    return create_app(regent, engine, define_fulfill(regent, engine, log_mail))


def _find(session: Session, id: int, lock: bool = False) -> Order:
    return session.get(Order, id, with_for_update=lock) or abort(404, "there is no such order")


def _show(order: Order) -> Response:
    return jsonify(id=order.id, product=order.product, status=order.status)
