"""Runs Regent's statements on Django's connection."""

import contextlib
import re
from collections.abc import Iterator
from typing import Any

from django.conf import settings
from django.core.exceptions import ImproperlyConfigured
from django.db import DEFAULT_DB_ALIAS, connections, transaction

from .._core._exchange import drive
from .._sql import _drivers
from .._sql._statements import Operation


def alias() -> str:
    """Return the name of Regent's entry in DATABASES."""
    return _checked("REGENT_DATABASE", getattr(settings, "REGENT_DATABASE", DEFAULT_DB_ALIAS))


def direct_alias() -> str | None:
    """Return the name of the entry that reaches the same database without a pooler, if the project has set one."""
    name = getattr(settings, "REGENT_DIRECT_DATABASE", None)
    return None if name is None else _checked("REGENT_DIRECT_DATABASE", name)


def _checked(setting: str, name: object) -> str:
    if isinstance(name, str) and name in connections:
        return name
    # Anything but a name may be a connection string or an entry of DATABASES, and contain a password.
    given = f", not {name!r}" if isinstance(name, str) and re.fullmatch(r"[\w.-]*", name) else ""
    raise ImproperlyConfigured(f"{setting} must be one of the aliases in DATABASES ({', '.join(connections)}){given}")


def in_test_case() -> bool:
    """Report whether this thread's connection is in the transaction of a TestCase, which no server can see."""
    return any(block._from_testcase for block in connections[alias()].atomic_blocks)


def has_transaction() -> bool:
    connection = connections[alias()]
    return bool(connection.in_atomic_block or not connection.get_autocommit())


@contextlib.contextmanager
def in_transaction() -> Iterator[Any]:
    """Yield the connection in its current transaction, or else in a new one."""
    connection = connections[alias()]
    with contextlib.nullcontext() if has_transaction() else transaction.atomic(connection.alias):
        yield connection


def execute[T](operation: Operation[T]) -> T:
    """Run the statements of an operation in one transaction, and return its result."""
    with in_transaction() as connection:
        return drive(operation, _drivers.synchronous(connection))
