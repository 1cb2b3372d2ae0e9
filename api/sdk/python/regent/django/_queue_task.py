"""Regent's task behind a queue of django.tasks, or behind one of its tasks that has options of its own."""

import functools
import json
from collections.abc import Callable
from typing import Any

from django.conf import settings
from django.utils.module_loading import import_string

from .._core._encoding import encode_typed
from .._core._types import Message
from .._tasks._enqueue import NewJob, check_key
from .._tasks._function import signature_of, supplied_hint, with_parameters
from .._tasks._options import KEY_OPTIONS
from .._tasks._parameters import Parameters
from .._tasks._payload import PayloadFunction
from .._tasks._payload_key import payload_key
from .._tasks._task import check_task
from .._worker._task_failure import HOOKS
from .._worker._task_retries import retry_test
from ._attempt import attempt
from ._calls import Call, Record, find_task
from ._client import DjangoTask, priority_of, regent
from ._result_ids import short_partition

OPTIONS_ATTRIBUTE = "_regent_options"
"""Where the decorator options leaves them on a task's function."""

_FUNCTIONS = (*HOOKS, "unique", *KEY_OPTIONS)


class _CallFunction(PayloadFunction):
    """Decodes and checks a whole Call or Record only if JSON changes a part that comes from the application."""

    def encode(self, value: Call) -> tuple[Any, int]:
        data = json.loads(text := encode_typed(vars(value)))
        is_same = data["args"] == value.args and data["kwargs"] == value.kwargs
        return (data, len(text)) if is_same else super().encode(value)

    def encode_output(self, output: Any) -> Any:
        members = output.members()
        if output.return_value is None and not output.metadata:
            return members
        data = json.loads(encode_typed(members))
        return data if data == members else super().encode_output(output)


class QueueTask(DjangoTask[Call, Record]):
    """Its payload names the function."""

    _function_kind = _CallFunction
    _manages_steps = True

    def __init__(self, backend: str, sender: type, queue: str, options: dict[str, Any], owner: Any = None):
        """queue is Django's name. owner is the task of django.tasks that has this one for itself."""
        self.backend, self.sender, self.django_queue, self._owner = backend, sender, queue, owner
        paths, options = dotted_paths(options), with_functions(options)
        self._cron_arguments = options.pop("args", []), options.pop("kwargs", {})
        self._supplied = options.pop("supplied", None)
        if owner:
            self._adapt_keys(options, paths)
            options["priority"] = priority_of(owner.priority) if owner.priority else None
        if options.get("retry_on") is None:  # as with Django's own backends
            options.setdefault("retry_limit", 0)

        def run(call: Call, message: Message) -> Record:
            return attempt(self, call, message)

        given: Any = options
        super().__init__(regent, owner.module_path if owner else queue, run, given)

    def _adapt_keys(self, options: dict[str, Any], paths: dict[str, str]) -> None:
        """Make the key functions take a Call. The parameters of one with a dotted path are read at its first use."""
        parameters = parameters_of(self._owner, self._supplied)

        def by_name(call: Call) -> dict[str, Any]:
            try:
                return _complete(parameters, call.args, call.kwargs)
            except TypeError as error:
                raise TypeError(f"{error}{supplied_hint(self._owner.func)}") from None

        def adapt(name: str, finish: Callable[[str], str]) -> Callable[[Call], str]:
            given, path = options[name], paths.get(name)
            key_of = functools.cache(lambda: parameters.key_function(name, import_string(path) if path else given))
            if not path:
                key_of()  # it checks the function's parameters
            return lambda call: finish(check_key(f"the key from {name}", key_of()(by_name(call))))

        options |= {name: adapt(name, short_partition) for name in KEY_OPTIONS if callable(options.get(name))}
        if callable(options.get("unique")):
            options["unique"] = adapt("unique", str)
        elif options.get("unique") is True:  # the payload also has the time, so the server cannot compute the key
            options["unique"] = lambda call: payload_key(parameters.without_defaults(by_name(call)))

    def _has_steps(self, task: Any) -> bool:
        """Report whether a task of django.tasks has steps. Its jobs from before it had options are in this queue."""
        if self._owner:
            return self._settings.steps
        configured = getattr(settings, "TASKS", {}).get(self.backend, {}).get("TASK_OPTIONS", {})
        return bool((getattr(task.func, OPTIONS_ATTRIBUTE, {}) | configured.get(task.module_path, {})).get("steps"))

    def _periodic(self) -> NewJob:
        args, kwargs = self._cron_arguments
        try:
            _complete(parameters_of(self._owner, self._supplied), args, kwargs)
        except TypeError as error:
            remedy = "give its parameters defaults, or set args and kwargs in TASK_OPTIONS"
            remedy += supplied_hint(self._owner.func)
            raise TypeError(f"the jobs of cron do not fit task {self.name!r} ({error}): {remedy}") from None
        call = Call(self.name, list(args), dict(kwargs), int(self._owner.priority))
        return self._new_job(self.prepare(call))

    def _decode_for_parent(self, output: Any) -> Any:
        return output and self._function.decode_output(output).return_value

    def _describe(self, value: Any) -> tuple[object, dict[str, Any]]:
        task = find_task(value.task)
        try:
            return task, parameters_of(task, self._supplied).by_name(value.args, value.kwargs)
        except TypeError:  # a decorator may add or remove arguments
            return task, {**dict(enumerate(value.args)), **value.kwargs}


_defined: dict[tuple[str, type, str, str | None], tuple[object, QueueTask]] = {}


def queue_task(backend: str, sender: type, queue: str, options: dict[str, Any], owner: Any = None) -> QueueTask:
    """Return the QueueTask with these arguments, which is created only if they or the time zone have changed.

    Django creates a backend for each context, and so for each job and each ASGI request that uses one.
    """
    key, given = (backend, sender, queue, owner and owner.module_path), (dict(options), owner, settings.TIME_ZONE)
    if (known := _defined.get(key)) is None or known[0] != given:
        known = _defined[key] = given, QueueTask(backend, sender, queue, options, owner)
    return known[1]


def check_options(path: str, options: Any, *more: str) -> None:
    """Raise TypeError or ValueError for the options of one task. more names further options that it may have."""
    if not isinstance(options, dict):
        raise TypeError(f"the options of {path!r} must be a dict")
    if "priority" in options:
        raise TypeError("priority is an option of Django's own decorator task")
    if options.keys() & set(more):
        if not options.get("cron"):
            raise ValueError(f"args and kwargs of {path!r} are those of the jobs of cron, so they need cron")
        if not isinstance(options.get("args", []), list | tuple) or not isinstance(options.get("kwargs", {}), dict):
            raise TypeError(f"args of {path!r} must be a list, and kwargs a dict")
    given: Any = {name: value for name, value in with_functions(options).items() if name not in more}
    check_task(path, given)


def dotted_paths(options: dict[str, Any]) -> dict[str, str]:
    """Return the options that name a function or a class, because settings cannot import an app's modules."""
    return {name: path for name in ("retry_on", *_FUNCTIONS) if isinstance(path := options.get(name), str)}


def with_functions(options: dict[str, Any]) -> dict[str, Any]:
    """Return options with a function in place of each dotted path, which imports it when it is called."""

    def call(name: str, path: str, /, *args: Any, **kwargs: Any) -> Any:
        return (retry_test(import_string(path)) if name == "retry_on" else import_string(path))(*args, **kwargs)

    return options | {name: functools.partial(call, name, path) for name, path in dotted_paths(options).items()}


def _complete(parameters: Parameters, args: list[Any], kwargs: dict[str, Any]) -> dict[str, Any]:
    """Return the arguments of a call by name, or raise TypeError as the call would."""
    values = parameters.by_name(args, kwargs)
    if missing := [name for name in parameters.required if name not in values]:
        raise TypeError(f"missing a required argument: {missing[0]!r}")
    return values


def parameters_of(task: Any, supplied: list[str] | None) -> Parameters:
    signature = signature_of(task.module_path, task.func, supplied)
    first = 1 if getattr(task, "takes_context", False) else 0
    return Parameters(with_parameters(signature, list(signature.parameters.values())[first:]))
