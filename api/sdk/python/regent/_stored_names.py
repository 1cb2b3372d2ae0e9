"""Gives values and errors the module names under which they are stored.

A pickle names each class by its module, and so does an error in a result of django.tasks. Processes of different
releases read each other's data, so these names cannot follow the location of a file.
"""

import sys

from ._core import _middleware, _outcome, _types, _waiting
from ._operations import _kv, _push
from ._sql import _outbox, _statements
from ._tasks import _arguments, _enqueue, _job, _query
from ._worker import _task_failure

_MODULES = {
    "regent._enqueue": _enqueue,
    "regent._kv": _kv,
    "regent._middleware": _middleware,
    "regent._outbox": _outbox,
    "regent._outcome": _outcome,
    "regent._push": _push,
    "regent._statements": _statements,
    "regent._task_arguments": _arguments,
    "regent._task_failure": _task_failure,
    "regent._task_job": _job,
    "regent._task_query": _query,
    "regent._types": _types,
    "regent._waiting": _waiting,
}

# Only the pickles of earlier releases have these.
for _name, _base in ("GeneratedId", str), ("_Unsupported", _types.RegentError):
    setattr(_enqueue, _name, type(_name, (_base,), {"__module__": _enqueue.__name__}))

for _name, _module in _MODULES.items():
    sys.modules[_name] = _module
    for _value in vars(_module).values():
        if isinstance(_value, type) and _value.__module__ == _module.__name__:
            _value.__module__ = _name
