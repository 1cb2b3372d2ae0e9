"""Connects the app to manage.py migrate, to the system checks and to the client."""

from django.apps import AppConfig
from django.db.models.signals import pre_migrate

from . import _schema
from ._client import regent
from ._discovery import backends, project_scope


class RegentConfig(AppConfig):
    name = "regent.django"
    label = "regent"
    verbose_name = "Regent"

    def ready(self) -> None:
        pre_migrate.connect(_schema.install, sender=self)
        _schema.extend_check()
        regent._project_scope = project_scope
        backends()  # Django loads and checks them only if something else has imported django.tasks
