"""Gives errors the module names under which they are stored.

A result of django.tasks names the class of each error by its module, so these names cannot follow the location of a
file.
"""

import sys

from ._core import _outcome, _types, _waiting
from ._operations import _push
from ._tasks import _enqueue, _job
from ._worker import _task_failure

_MODULES = {
    "regent._enqueue": _enqueue,
    "regent._outcome": _outcome,
    "regent._push": _push,
    "regent._task_failure": _task_failure,
    "regent._task_job": _job,
    "regent._types": _types,
    "regent._waiting": _waiting,
}

# Nothing raises this error, but a stored result can name it.
vars(_enqueue)["_Unsupported"] = type("_Unsupported", (_types.RegentError,), {"__module__": _enqueue.__name__})

for _name, _module in _MODULES.items():
    sys.modules[_name] = _module
    for _value in vars(_module).values():
        if isinstance(_value, type) and issubclass(_value, BaseException) and _value.__module__ == _module.__name__:
            _value.__module__ = _name
