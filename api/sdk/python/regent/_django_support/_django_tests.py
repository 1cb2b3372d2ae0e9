"""Moves an embedded server to the test database that Django creates in place of the server's own.

A client is usually made at import, and Django imports a module before the test database exists (models and tests) or
after it (views). It has no signal for the end of a test or of a test database, so three of its methods are wrapped
while tests run. Nothing here imports Django unless the application has.
"""

import contextlib
import functools
import re
import sys
import threading
import traceback
import weakref
from collections.abc import Callable, Iterator
from typing import Any, Protocol

import httpx

from .._core._types import RegentError
from ._django_database import Address, Alias, Database, address_of, address_of_settings, connection_string

# A deleted queue takes its messages, ids, groups and dead letters with it, and a running server notices.
_CLEAR = """
SET LOCAL lock_timeout = '5s';
DELETE FROM queen.schedules;
DELETE FROM queen.log_timers;
SELECT queen.delete_queue_v1(name, tenant_id) FROM queen.queues WHERE deleted_at IS NULL;
DELETE FROM queen.kv;
DELETE FROM queen_streams.state"""

_CONFIGURATION = re.compile(r"POST /api/v1/configure|PUT /api/v1/(consumer-groups/.*/controls|schedules/.*)")
_COPY = r"(_gw\d+|_py\w+|_\d+)*"  # what pytest-xdist, tox and --parallel append to the name of a test database

_followers: weakref.WeakSet[Follower] = weakref.WeakSet()
# The test databases that have the schema, each with one connection string, although its password may change.
_prepared: dict[Address, str] = {}
_connected: set[str] = set()  # the aliases whose own databases tests have connected to
_preparing = threading.RLock()
_suspended = threading.Event()  # while Django copies or drops a test database


class Transport(Protocol):
    """What a follower needs of the transport of a client."""

    def install_schema(self, dsn: str) -> None: ...
    def stop_server(self) -> None: ...
    def handle_request(self, request: httpx.Request) -> httpx.Response: ...


def _called_from(*packages: str) -> bool:
    """Report whether a module of one of the packages is among the callers."""
    prefixes = tuple(f"{package}." for package in packages)
    return any(f"{f.f_globals.get('__name__')}.".startswith(prefixes) for f, _ in traceback.walk_stack(sys._getframe()))


def command_is_loading() -> bool:
    """Report whether a management command is importing the project, as migrate does before it creates the schema."""
    loaders = "django.conf", "django.apps", "django.core.checks", "django.urls", "django.db.migrations.loader"
    return _called_from("django.core.management") and _called_from(*loaders)


def _is_importing() -> bool:
    return _called_from("importlib")


def _tests_have_begun() -> bool:
    return hasattr(getattr(sys.modules.get("django.test.utils"), "_TestState", None), "saved_data")


def _tests_will_begin() -> bool:
    """Report whether a test runner is loading the project."""
    if "pytest_django" in sys.modules and (_called_from("pytest_django") or (_configured() and _is_importing())):
        return True
    return _called_from("django.test") or any(
        frame.f_locals.get("subcommand") in ("test", "testserver")
        for frame, _ in traceback.walk_stack(sys._getframe())
        if frame.f_globals.get("__name__") == "django.core.management"
    )


def _a_test_is_running() -> bool:
    frames = traceback.walk_stack(sys._current_frames().get(threading.main_thread().ident or 0))
    return any(f.f_code.co_name in ("_callTestMethod", "pytest_runtest_call") for f, _ in frames)


def _not_now() -> RegentError:
    """Return the error for a thread that the project has started at import, such as a worker's, which tries again."""
    return RegentError("Django is creating or dropping its test database", 503, "QN503", True)


def _configured() -> bool:
    return bool(getattr(getattr(sys.modules.get("django.conf"), "settings", None), "configured", False))


def _is_test_database(settings: dict[str, Any]) -> bool:
    name, chosen = str(settings["NAME"]), settings["TEST"]["NAME"]
    return bool(re.fullmatch(re.escape(chosen) + _COPY, name)) if chosen else name.startswith("test_")


class Follower:
    """Chooses the database of one client."""

    def __init__(self, transport: Transport, database: Database, migrate: bool):
        self._transport, self._database, self.migrate = transport, database, migrate
        self._known_address = None if callable(database) else address_of(database)
        self._alias = database.name if isinstance(database, Alias) else None
        self._made_at_import = _is_importing()
        self._configuration: list[httpx.Request] = []
        self._expects_tests = False
        self.used = False  # since the database was last cleared
        _followers.add(self)

    @property
    def _address(self) -> Address:
        """The application's function is called only if Django's tests need it."""
        self._known_address = self._known_address or address_of(self._database)
        return self._known_address

    def attach(self) -> None:
        """Begin to watch Django, if it is loaded."""
        if "django.conf" in sys.modules:
            self._expects_tests = _tests_will_begin()
            _connect_signals()
            self.prepare()

    def detach(self) -> None:
        _followers.discard(self)

    def in_tests(self) -> bool:
        return self._expects_tests or _tests_have_begun()

    def may_follow(self) -> bool:
        """Report whether the client may still move to a test database, or has. Its own may then not even exist."""
        if not self.in_tests():
            return False
        connection = self._connection()
        return not _configured() or (connection is not None and not self._names_test_database(connection))

    def test_connection(self) -> Any:
        """Return Django's connection to the test database that replaces the client's, or None."""
        connection = self._connection() if self.in_tests() else None
        return connection if connection is not None and self._is_replaced(connection) else None

    def prepare(self) -> str | None:
        """Return the connection string of the test database, if there is one, after installing the schema in it."""
        if (connection := self.test_connection()) is None:
            return None
        _wrap_methods()
        address = address_of_settings(connection.settings_dict)
        with _preparing:
            if address not in _prepared:
                self._transport.install_schema(dsn := connection_string(connection))
                _prepared[address] = dsn
                _clear(connection)  # --keepdb keeps what an interrupted run has left
            return _prepared[address]

    def route(self, request: httpx.Request) -> str | None:
        """Return the connection string of the test database that a request must go to, or None for the client's own."""
        if "django.conf" not in sys.modules:
            return None
        if _suspended.is_set() and self.may_follow():
            raise _not_now()
        dsn = self.prepare()
        configures = _CONFIGURATION.fullmatch(f"{request.method} {request.url.path}")
        if configures and request not in self._configuration and _is_importing():
            self._configuration.append(request)
        if dsn:
            self.used = True
        elif self.may_follow() and not _is_importing() and not self._tests_use_own_database():
            if threading.current_thread() is not threading.main_thread() and not _a_test_is_running():
                raise _not_now()
            raise RuntimeError(
                f"a test must not use the database {self._address.name!r}, and Django has made no test database for "
                "it: use TestCase or TransactionTestCase, or the mark django_db, and list its alias in databases"
            )
        return dsn

    def configure(self) -> None:
        """Repeat the configuration that the project has made at import, which clearing the database deletes."""
        for request in self._configuration:
            with contextlib.closing(self._transport.handle_request(request)) as response:
                response.read()
        self.used = False

    def stop_server(self) -> None:
        self._transport.stop_server()

    def _tests_use_own_database(self) -> bool:
        """A runner that makes no test databases connects to the project's own, which is then what it wants."""
        connection = self._connection()
        if connection is None:
            return False
        if connection.connection is not None and _a_test_is_running():  # from before this client was made
            _connected.add(connection.alias)
        return connection.alias in _connected

    def _connection(self) -> Any:
        """Return the connection of the alias that has or had the client's database, or None."""
        if not _configured():
            return None
        from django.db import connections  # type: ignore[import-untyped]

        if self._alias:
            return connections[self._alias]
        candidates = [c for c in connections.all() if c.vendor == "postgresql" and self._matches(c.settings_dict)]
        if not candidates:
            return None
        # Names decide before servers, because Django may connect through a pooler while the client does not.
        best = max(
            candidates,
            key=lambda c: (address_of_settings(c.settings_dict).server == self._address.server, self._is_replaced(c)),
        )
        if len(candidates) == 1 and not self._names_test_database(best):
            self._alias = best.alias  # TEST["NAME"] may leave no trace of the name
        return best

    def _matches(self, settings: dict[str, Any]) -> bool:
        current, name = address_of_settings(settings), self._address.name
        if current.name == name or re.fullmatch(re.escape(f"test_{name}") + _COPY, current.name):
            return bool(name)
        # Django has overwritten the name, so any database of a module on that server may be the one.
        renamed = settings["TEST"]["NAME"] and _is_test_database(settings)
        return bool(renamed and self._made_at_import and current.server == self._address.server)

    def _is_replaced(self, connection: Any) -> bool:
        """A database that the application has named is never cleared, whatever it is called."""
        settings = connection.settings_dict
        replaced = settings["NAME"] != self._address.name and _is_test_database(settings)
        return bool(replaced and connection.vendor == "postgresql")

    def _names_test_database(self, connection: Any) -> bool:
        settings = connection.settings_dict
        return bool(settings["NAME"] == self._address.name and _is_test_database(settings))


@functools.cache
def _connect_signals() -> None:
    from django.db.backends.signals import connection_created  # type: ignore[import-untyped]
    from django.db.models.signals import post_migrate  # type: ignore[import-untyped]

    connection_created.connect(_on_connection)
    post_migrate.connect(_after_migrations)


def _on_connection(connection: Any, **_: object) -> None:
    """Install the schema before a test can push in its own transaction, which no server would learn of."""
    if _suspended.is_set():
        return
    if _tests_have_begun() and not _is_test_database(connection.settings_dict):
        _connected.add(connection.alias)
    for follower in list(_followers):
        # Without migrate, one of the project's migrations may be about to install the schema in its own way.
        if follower.in_tests() and (follower.migrate or not _called_from("django.db.backends.base.creation")):
            follower.prepare()


def _after_migrations(**_: object) -> None:
    for follower in list(_followers):
        follower.prepare()


@functools.cache
def _wrap_methods() -> None:
    from django.db.backends.base.creation import BaseDatabaseCreation  # type: ignore[import-untyped]
    from django.test import SimpleTestCase  # type: ignore[import-untyped]

    _surround(SimpleTestCase, "_post_teardown", _after_test)
    _surround(BaseDatabaseCreation, "clone_test_db", _without_servers)
    _surround(BaseDatabaseCreation, "destroy_test_db", _without_servers)


def _surround(owner: type, name: str, manager: Callable[[Any], contextlib.AbstractContextManager[None]]) -> None:
    method = getattr(owner, name)

    @functools.wraps(method)
    def wrapper(self: object, *args: object, **kwargs: object) -> object:
        with manager(self):
            return method(self, *args, **kwargs)

    setattr(owner, name, wrapper)


@contextlib.contextmanager
def _after_test(test: object) -> Iterator[None]:
    """Clear what a test may have committed. A TestCase commits only through the server."""
    from django.test import TestCase, TransactionTestCase

    yield
    commits = isinstance(test, TransactionTestCase) and not isinstance(test, TestCase)
    connections = {f.test_connection() for f in list(_followers) if commits or f.used}
    for connection in connections - {None}:
        _clear(connection)


def _clear(connection: Any) -> None:
    """Use another connection than Django's, which a TestCase would roll back."""
    if address_of_settings(connection.settings_dict) not in _prepared:
        return
    with contextlib.closing(connection.Database.connect(connection_string(connection))) as other:
        other.cursor().execute(_CLEAR)
        other.commit()
    for follower in list(_followers):
        if follower.test_connection() is connection:
            follower.configure()


@contextlib.contextmanager
def _without_servers(_: object) -> Iterator[None]:
    """PostgreSQL neither copies nor drops a database that has sessions."""
    _suspended.set()
    try:
        with _preparing:
            _prepared.clear()  # a later database may get the same name
        for follower in list(_followers):
            if follower.test_connection() is not None:
                follower.stop_server()
        yield
    finally:
        _suspended.clear()
