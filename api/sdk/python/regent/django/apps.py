"""Installs and upgrades the schema in manage.py migrate."""

import sys
from typing import Any

from django.apps import AppConfig
from django.core.management import CommandError
from django.db import connections
from django.db.models.signals import pre_migrate

from .._django_database import connection_string
from ._client import regent
from ._database import alias
from ._discovery import backends


class RegentConfig(AppConfig):
    name = "regent.django"
    label = "regent"
    verbose_name = "Regent"

    def ready(self) -> None:
        pre_migrate.connect(_migrate, sender=self)
        backends()  # Django loads and checks them only if something else has imported django.tasks


def _migrate(using: str, verbosity: int, stdout: Any = sys.stdout, **_: object) -> None:
    """Run before the project's migrations, which may enqueue tasks.

    It is no migration of Django's: those run once and in one transaction, whereas each version of the package replaces
    the stored functions, and builds indexes without blocking the application.
    """
    connection = connections[using]
    if using != alias() or connection.vendor != "postgresql":  # a project may use SQLite and another backend in tests
        return
    try:
        regent._transport.install_schema(connection_string(connection))
    except RuntimeError as error:
        raise CommandError(f"Regent's schema cannot be installed or upgraded: {error}") from None
    if verbosity >= 1:
        stdout.write("Regent's schema is up to date.\n")
