"""One private server for all tests. Each test starts with empty tables and queues."""

from collections.abc import Iterator

import pytest
from flask.testing import FlaskClient
from shop import events
from shop.database import Base, connect
from shop.handlers import Handlers
from shop.web import create_app
from sqlalchemy import Engine

from regent import Regent, check
from regent.rest.api.queues import delete_queue
from regent.testing import Server


@pytest.fixture(scope="session")
def server() -> Iterator[Server]:
    with Server() as server:
        yield server


@pytest.fixture
def regent(server: Server) -> Regent:
    regent = server.client
    for timer in regent.timers(events.DEADLINES).list():
        regent.timers(events.DEADLINES).cancel(timer.timer_key)
    for queue in (events.ORDERS, events.DEADLINES, events.REPORTS):
        check(delete_queue.sync_detailed(queue, client=regent.rest))
    return regent


@pytest.fixture
def engine(server: Server) -> Iterator[Engine]:
    engine = connect(server.dsn)
    Base.metadata.create_all(engine)
    yield engine
    Base.metadata.drop_all(engine)
    engine.dispose()


@pytest.fixture
def web(regent: Regent, engine: Engine) -> FlaskClient:
    return create_app(regent, engine).test_client()


@pytest.fixture
def mails() -> list[tuple[str, str]]:
    return []


@pytest.fixture
def handlers(regent: Regent, engine: Engine, mails: list[tuple[str, str]]) -> Handlers:
    return Handlers(regent, engine, lambda recipient, text: mails.append((recipient, text)))
