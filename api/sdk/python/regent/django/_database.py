"""Runs Regent's statements on Django's connection."""

import contextlib
from collections.abc import Iterator
from typing import Any, TypeVar

from django.conf import settings
from django.core.exceptions import ImproperlyConfigured
from django.db import DEFAULT_DB_ALIAS, connections, transaction

from .. import _drivers
from .._statements import Operation
from .._steps import drive

T = TypeVar("T")


def alias() -> str:
    """Return the name of Regent's entry in DATABASES."""
    name: str = getattr(settings, "REGENT_DATABASE", DEFAULT_DB_ALIAS)
    if name not in connections:
        raise ImproperlyConfigured(f"REGENT_DATABASE is {name!r}, which is not in DATABASES")
    return name


@contextlib.contextmanager
def in_transaction() -> Iterator[Any]:
    """Yield the connection in its current transaction, or else in a new one."""
    connection = connections[alias()]
    is_open = connection.in_atomic_block or not connection.get_autocommit()
    with contextlib.nullcontext() if is_open else transaction.atomic(connection.alias):
        yield connection


def execute(operation: Operation[T]) -> T:
    """Run the statements of an operation in one transaction, and return its result."""
    with in_transaction() as connection:
        return drive(operation, _drivers.synchronous(connection))
