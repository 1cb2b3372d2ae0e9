"""The names of django.tasks and of its backport django-tasks, whose versions differ. A project may use both."""

import dataclasses
import functools
import importlib
import re
import sys
import traceback
from importlib import metadata
from typing import Any

import django
from django.apps import apps
from django.core.exceptions import ImproperlyConfigured

from .._tasks._job import NoOutput

_NATIVE, _BACKPORT = "django.tasks", "django_tasks"
_OLDEST = (0, 7)
_EARLIER_STATUSES = {"READY": "NEW", "SUCCESSFUL": "SUCCEEDED"}


class LostValue(str):
    """Takes the place of a return value that could not be stored, and says why."""


def _result_class(base: Any) -> Any:
    class TaskResult(base):
        __slots__ = ()

        @property
        def return_value(self) -> Any:
            if isinstance(value := super().return_value, LostValue):
                raise NoOutput(f"the task has succeeded, but its return value cannot be stored: {value}")
            return value

        def __reduce__(self) -> tuple[Any, ...]:  # pickle cannot import this class
            return _empty_result, (self.task,), self.__getstate__()

    return TaskResult


def _empty_result(task: object) -> Any:
    return object.__new__(framework_of(task).result_class)


class Framework:
    """One of the two packages."""

    def __init__(self, package: str):
        self.package = package
        try:
            root = importlib.import_module(package)
        except ModuleNotFoundError as error:
            raise ImproperlyConfigured("regent.django.Backend needs Django 6, or the package django-tasks") from error
        version = _backport_version() if package == _BACKPORT else (1, 0)
        self.base = self.module("base" if version >= (0, 9) else "task")
        self.signals = self.module("signals")
        if version < (0, 9):
            self.module("signal_handlers")  # they write the log
        self.backend_class = self.module("backends.base").BaseTaskBackend
        self.backends = _first(root, "task_backends", "tasks")
        self.does_not_exist = _first(self.module("exceptions"), "TaskResultDoesNotExist", "ResultDoesNotExist")
        self.invalid_task = _first(self.module("exceptions"), "InvalidTask", "InvalidTaskError")
        utilities = self.module("utils") if package == _BACKPORT else importlib.import_module("django.utils.json")
        self.normalize_json = _first(utilities, "normalize_json", "json_normalize")
        self.result_class = _result_class(self.base.TaskResult)
        self.result_fields = {field.name for field in dataclasses.fields(self.base.TaskResult)}
        self.accepts_naive_times = version >= (0, 8)
        self._statuses = {status.value: status for status in _first(self.base, "TaskResultStatus", "ResultStatus")}

    def module(self, name: str) -> Any:
        return importlib.import_module(f"{self.package}.{name}")

    def status(self, name: str) -> Any:
        """Return the status that has this name in Django 6."""
        return self._statuses[name if name in self._statuses else _EARLIER_STATUSES[name]]


def _first(module: object, name: str, earlier: str) -> Any:
    return getattr(module, name) if hasattr(module, name) else getattr(module, earlier)


def _backport_version() -> tuple[int, ...]:
    text = metadata.version("django-tasks")
    if (version := tuple(map(int, re.findall(r"\d+", text)[:2]))) < _OLDEST:
        raise ImproperlyConfigured(f"regent.django.Backend needs django-tasks 0.7 or later, but {text} is installed")
    return version


_framework = functools.cache(Framework)

# A project that has moved to Django 6 may still declare its tasks with the backport.
_backport_is_installed = any(app.name == _BACKPORT for app in apps.app_configs.values())
default = _framework(_BACKPORT if django.VERSION < (6,) or _backport_is_installed else _NATIVE)
default.module("checks")  # the backport registers them only if it is in INSTALLED_APPS
BaseTaskBackend = default.backend_class


def loaded() -> list[Framework]:
    """Return the packages that the project has imported."""
    return [_framework(package) for package in (_NATIVE, _BACKPORT) if package in sys.modules]


def framework_of(task: object) -> Framework:
    """Return the package that has declared a task."""
    kind: type = task.__class__
    return _framework_of_class(kind)


@functools.cache
def _framework_of_class(kind: type) -> Framework:
    return next((found for found in loaded() if issubclass(kind, found.base.Task)), default)


def calling() -> Framework:
    """Return the package that is creating a backend. Both read TASKS, and neither tells a backend which one it is."""
    modules = (frame.f_globals.get("__name__") for frame, _ in traceback.walk_stack(sys._getframe()))
    return next((_framework(name) for name in modules if name in (_NATIVE, _BACKPORT)), default)
