"""The web application. It reaches Regent only through its own database transactions."""

import os
import re

from flask import Flask, Response, abort, jsonify, request
from sqlalchemy import Engine, func
from sqlalchemy.orm import Session, sessionmaker
from werkzeug.exceptions import HTTPException

from regent import Regent

from .database import Account, Order, connect
from .events import DEADLINES, publish

PRICES = {"kettle": 4900, "teapot": 2500}  # in cents


def create_app(regent: Regent, engine: Engine, seconds_to_pay: float = 1800) -> Flask:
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
            tx = regent.within(session)
            tx.schedule(DEADLINES, f"order-{order.id}", order.id, delay=seconds_to_pay, partition=customer)
            publish(tx, order)
            return _show(order), 201

    @app.post("/orders/<int(max=2147483647):id>/payment")
    def pay(id: int) -> Response:
        with sessions.begin() as session:
            order = _find(session, id, lock=True)
            if order.status != "placed":
                abort(409, f"the order is already {order.status}")
            order.status, order.paid_at = "paid", func.now()
            tx = regent.within(session)
            tx.cancel(DEADLINES, f"order-{order.id}")
            publish(tx, order)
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
    return create_app(Regent(os.environ["REGENT_URL"]), connect(os.environ["DATABASE_URL"]))


def _find(session: Session, id: int, lock: bool = False) -> Order:
    return session.get(Order, id, with_for_update=lock) or abort(404, "there is no such order")


def _show(order: Order) -> Response:
    return jsonify(id=order.id, product=order.product, status=order.status)
