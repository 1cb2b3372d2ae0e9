"""Installs, upgrades and checks the schema in manage.py migrate."""

import functools
import sys
from typing import Any

from django.core.management import CommandError
from django.core.management.commands.migrate import Command as Migrate
from django.db import connections

from .._django_support._django_database import connection_string
from ._client import regent
from ._database import alias, direct_alias


def install(using: str, verbosity: int, stdout: Any = sys.stdout, **_: object) -> None:
    """Run before the project's migrations, which may enqueue tasks.

    It is no migration of Django's: those run once and in one transaction, whereas each version of the package replaces
    the stored functions, and builds indexes without blocking the application.
    """
    if not _holds_schema(using):
        return
    try:
        regent._transport.install_schema(_direct_connection_string(using))
    except RuntimeError as error:
        hint = "\nSet REGENT_DIRECT_DATABASE to an alias that connects directly." if "pooler" in str(error) else ""
        raise CommandError(f"Regent's schema cannot be installed or upgraded: {error}{hint}") from None
    if verbosity >= 1:
        stdout.write("Regent's schema is up to date.\n")


@functools.cache
def extend_check() -> None:
    """Make migrate --check cover the schema. It sends no signal, and a command here would hide another app's."""
    handle = Migrate.handle

    @functools.wraps(handle)
    def handle_and_check(self: object, *args: object, **options: Any) -> object:
        result = handle(self, *args, **options)
        if options.get("check_unapplied") and _holds_schema(using := options["database"]):
            try:
                regent._transport.check_schema(connection_string(connections[using]))
            except RuntimeError as error:
                raise CommandError(f"Regent's schema is not ready: {error}") from None
        return result

    Migrate.handle = handle_and_check


def _holds_schema(using: str) -> bool:
    """A project may use SQLite and another backend in tests."""
    return using in (alias(), direct_alias()) and connections[using].vendor == "postgresql"


def _direct_connection_string(using: str) -> str:
    if direct_alias() in (None, using):
        return connection_string(connections[using])
    # When Django creates a test database, the other alias still names the project's own.
    with connections[using].cursor() as cursor:
        cursor.execute("SELECT current_database()")
        return connection_string(connections[direct_alias()], dbname=cursor.fetchone()[0])
