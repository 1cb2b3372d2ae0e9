"""The task. django.tasks finds it by its path, so it must be a name of a module."""

import importlib
from typing import Any

from systems import Call, Config, Payload, Push, output

_call: Call
_config: Config


def handle(context: Any, payload: Payload) -> Payload | None:
    _call(context.task_result.id, payload)
    return output(_config, payload)


def handle_in_procrastinate(context: Any, /, **payload: object) -> None:
    _call(context.job.id, payload)


def declare(system: str, config: Config, call: Call) -> Push:
    """Declare the task of a system, and return its enqueue."""
    global _call, _config
    _call, _config = call, config
    if system == "procrastinate":
        from procrastinate.contrib.django import app

        deferrable = app.task(pass_context=True)(handle_in_procrastinate)
        return lambda payload: deferrable.defer(**payload)
    task = globals()["handle"] = importlib.import_module("django_tasks").task(takes_context=True)(handle)
    return lambda payload: task.enqueue(payload)
