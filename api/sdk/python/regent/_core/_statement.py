"""One SQL statement, independent of the library that runs it."""

import functools
import json
import re
from collections.abc import Generator
from typing import Any, NamedTuple

from ._encoding import encode_json


class Statement(NamedTuple):
    """SQL and the values of its parameters. It has each of $1, $2 and so on once, in this order."""

    sql: str
    arguments: tuple[str | None, ...]

    def sql_with(self, placeholder: str) -> str:
        """Return the SQL in a driver's notation for parameters, in which \\1 stands for the number."""
        return _with_placeholder(self.sql, placeholder)


@functools.cache
def _with_placeholder(sql: str, placeholder: str) -> str:
    return re.sub(r"\$(\d)", placeholder, sql)


type Operation[T] = Generator[Statement, str, T]
"""Yields a statement and receives its only value, or its error."""


def query(sql: str, **members: object) -> Operation[Any]:
    """Run a statement that takes and returns one JSON text."""
    return json.loads((yield Statement(sql, (encode_json(members).decode(),))))


def sqlstate(error: BaseException | None) -> str | None:
    """Return the code of a driver's error, also if Django or SQLAlchemy has wrapped it."""
    if error is None:
        return None
    return getattr(error, "sqlstate", None) or getattr(error, "pgcode", None) or sqlstate(error.__cause__)
