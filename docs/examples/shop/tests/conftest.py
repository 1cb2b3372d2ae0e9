"""One private server for all tests. Each test starts with empty tables and queues."""

from collections.abc import Iterator

import pytest
from flask.testing import FlaskClient
from shop import events
from shop.database import Base, connect
from shop.fulfillment import define_fulfill
from shop.handlers import Handlers
from shop.web import create_app
from sqlalchemy import Engine

from regent import Regent, Task, check
from regent.rest.api.queues import delete_queue
from regent.testing import Server


@pytest.fixture(scope="session")
def server() -> Iterator[Server]:
    with Server() as server:
        yield server


@pytest.fixture
def regent(server: Server) -> Iterator[Regent]:
    with Regent(server.url) as regent:
        for queue in (events.ORDERS, events.REPORTS, "fulfillment"):
            check(delete_queue.sync_detailed(queue, client=regent.rest))
        yield regent


@pytest.fixture
def engine(server: Server) -> Iterator[Engine]:
    engine = connect(server.dsn)
    Base.metadata.create_all(engine)
    yield engine
    Base.metadata.drop_all(engine)
    engine.dispose()


@pytest.fixture
def fulfill(regent: Regent, engine: Engine, handlers: Handlers) -> Task[int, None]:
    return define_fulfill(regent, engine, handlers.send_mail, seconds_to_pay=0)


@pytest.fixture
def web(regent: Regent, engine: Engine, fulfill: Task[int, None]) -> FlaskClient:
    return create_app(regent, engine, fulfill).test_client()


@pytest.fixture
def mails() -> list[tuple[str, str]]:
    return []


@pytest.fixture
def handlers(regent: Regent, engine: Engine, mails: list[tuple[str, str]]) -> Handlers:
    return Handlers(regent, engine, lambda recipient, text: mails.append((recipient, text)))
