"""The names of django.tasks, or before Django 6 those of its backport."""

import importlib
from typing import Any

import django
from django.apps import apps
from django.core.exceptions import ImproperlyConfigured

# A project that has moved to Django 6 may still declare its tasks with the backport.
_BACKPORT = django.VERSION < (6,) or any(app.name == "django_tasks" for app in apps.app_configs.values())


def _module(name: str) -> Any:
    try:
        return importlib.import_module(("django_tasks" if _BACKPORT else "django.tasks") + name)
    except ModuleNotFoundError as error:
        raise ImproperlyConfigured("regent.django.Backend needs Django 6, or the package django-tasks") from error


tasks, base, exceptions, signals = map(_module, ("", ".base", ".exceptions", ".signals"))
_module(".checks")  # the backport registers them only if it is in INSTALLED_APPS
BaseTaskBackend = _module(".backends.base").BaseTaskBackend
normalize_json = (_module(".utils") if _BACKPORT else importlib.import_module("django.utils.json")).normalize_json
