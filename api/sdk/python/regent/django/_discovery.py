"""Finds the tasks of a project."""

from collections.abc import Sequence
from typing import Any

from django.conf import settings
from django.core.exceptions import ImproperlyConfigured
from django.utils.module_loading import autodiscover_modules

from .._tasks._task import BaseTask
from ._client import DjangoScope, regent


def backends() -> list[Any]:
    """Return Regent's backends in TASKS."""
    try:
        from ._backend import Backend
        from ._framework import default
    except ImproperlyConfigured:  # there is no django.tasks
        if "regent.django.Backend" in (entry.get("BACKEND") for entry in getattr(settings, "TASKS", {}).values()):
            raise
        return []
    return [backend for backend in default.backends.all() if isinstance(backend, Backend)]


def discover(queues: Sequence[str] = ()) -> list[BaseTask[Any, Any]]:
    """Import the tasks.py of each app, and return the task of each of the queues, or of all."""
    autodiscover_modules("tasks")
    found = dict(regent._tasks)
    for backend in backends():
        for queue, task in backend._queue_tasks.items():
            if found.setdefault(queue, task) is not task:
                raise ImproperlyConfigured(f"a task or backend also uses the queue {queue!r} of {backend.alias!r}")
    for backend in backends():
        for task in backend._find_own_tasks():
            if getattr(found.setdefault(task.name, task), "_owner", None) is None:
                raise ImproperlyConfigured(f"a task or backend also uses the queue of the task {task.name!r}")
    if not found:
        raise ImproperlyConfigured("there are no tasks: name regent.django.Backend in TASKS, or define one in tasks.py")
    if unknown := set(queues) - found.keys():
        raise ImproperlyConfigured(f"there is no queue {min(unknown)!r}, only {', '.join(sorted(found))}")
    return [t for name, t in found.items() if not queues or name in queues or getattr(t, "django_queue", "") in queues]


def project_scope() -> DjangoScope:
    """Return the scope of a query of all tasks."""
    autodiscover_modules("tasks")
    if not backends():
        return DjangoScope(regent, regent._tasks)
    from ._task_scope import TaskScope  # which needs django.tasks

    return TaskScope({task.name: task for task in discover()})
