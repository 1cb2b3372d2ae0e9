"""Relates connection strings to the entries of Django's DATABASES. Importing it does not import Django."""

import os
import re
import sys
from collections.abc import Callable
from typing import Any, NamedTuple
from urllib.parse import parse_qsl, unquote

# Django passes these to the driver, but they do not describe the connection. All other such arguments are objects.
_DRIVER_ARGUMENTS = ("autocommit", "client_encoding", "prepare_threshold")
_URL = re.compile(r"[\w+:]+://(?:[^/?]*@)?(?P<host>\[.*?]|[^/?:,]*)(?::(?P<port>\d*))?[^/?]*/?(?P<dbname>[^?]*)\??(.*)")
_PAIR = re.compile(r"(\w+)\s*=\s*(?:'((?:\\.|[^'\\])*)'|(\S*))")


class Alias(NamedTuple):
    """Takes the place of a connection string, which is then read from DATABASES whenever a server needs it."""

    name: str


Database = str | Callable[[], str] | Alias


class Address(NamedTuple):
    """Where a database is. Every name of this machine counts as the same host."""

    name: str
    server: tuple[str, str]


def connection_string(connection: Any, **overrides: str) -> str:
    """Return the connection string with which a server connects as one of Django's connections does."""
    if connection.vendor != "postgresql":
        raise TypeError(f"Regent needs PostgreSQL, but the database {connection.alias!r} is {connection.display_name}")
    parameters = {
        name: str(value)
        for name, value in connection.get_connection_params().items()
        if name not in _DRIVER_ARGUMENTS and isinstance(value, str | int | os.PathLike)
    }
    if role := connection.settings_dict["OPTIONS"].get("assume_role"):  # it must own what a migration creates
        escaped = re.sub(r"([\\\s])", r"\\\1", role)
        parameters["options"] = f"{parameters.get('options', '')} -c role={escaped}".strip()
    return " ".join(f"{name}={_quote(value)}" for name, value in (parameters | overrides).items())


def resolve(database: Database) -> str:
    """Return a connection string."""
    if isinstance(database, str):
        return database
    if isinstance(database, Alias):
        return connection_string(sys.modules["django.db"].connections[database.name])
    if not isinstance(dsn := database(), str):
        raise TypeError(f"it must return a str, not {type(dsn).__name__}")
    return dsn


def address_of(database: Database) -> Address:
    """Return the address of an alias, of a URL, also in the form of an ORM, or of a list of keywords and values."""
    if isinstance(database, Alias):
        return address_of_settings(sys.modules["django.db"].connections.settings[database.name])
    database = resolve(database).strip(" \t\r\n\ufeff")
    if quoted := re.fullmatch(r"(['\"])(.*)\1", database, re.DOTALL):  # the server ignores these too
        return address_of(quoted[2])
    if url := _URL.match(database):
        parameters = {name: unquote(value or "") for name, value in url.groupdict().items()} | dict(parse_qsl(url[4]))
    else:
        pairs = _PAIR.findall(database)
        parameters = {name: re.sub(r"\\(.)", r"\1", quoted or plain) for name, quoted, plain in pairs}
    return _address(parameters.get("dbname"), parameters.get("host"), parameters.get("port"))


def address_of_settings(settings: dict[str, Any]) -> Address:
    """Return the current address of an entry of DATABASES."""
    return _address(settings["NAME"], settings["HOST"], settings["PORT"])


def _address(name: object, host: str | None, port: object) -> Address:
    host = host or os.environ.get("PGHOST", "")
    local = host in ("", "localhost", "127.0.0.1", "::1", "[::1]") or host.startswith("/")
    server = "" if local else host.lower(), str(port or os.environ.get("PGPORT") or 5432)
    return Address(str(name or os.environ.get("PGDATABASE", "")), server)


def _quote(value: str) -> str:
    return "'" + re.sub(r"(['\\])", r"\\\1", value) + "'"
