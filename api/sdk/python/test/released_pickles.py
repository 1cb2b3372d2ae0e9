"""Adds the values and errors of a release to released_pickles.txt, unless an earlier release has pickled them alike.

Usage: PYTHONPATH=RELEASE/api/sdk/python python released_pickles.py NUMBER
"""

import base64
import dataclasses
import importlib.util
import inspect
import pickle
import sys
from pathlib import Path
from typing import Any

from regent.rest import models

FILE = Path(__file__).with_suffix(".txt")
MODELS = "Job", "PoppedMessage", "PushResult"  # all generated classes are restored by the same code


def classes() -> dict[str, type]:
    """Return the public classes whose instances can be pickled."""
    found = {name: getattr(models, name) for name in MODELS if hasattr(models, name)}
    for module in map(importlib.import_module, filter(importlib.util.find_spec, ("regent", "regent.testing"))):
        for name in module.__all__:
            value = getattr(module, name)
            if isinstance(value, type) and (issubclass(value, Exception) or dataclasses.is_dataclass(value)):
                found[name] = value
    found.pop("PreparedJob", None)  # it refers to a client
    return found


def example(kind: type) -> Any:
    """Return an instance whose optional fields have their defaults."""
    if not inspect.isfunction(inspect.getattr_static(kind, "__init__")):
        return kind("text")
    if kind.__name__ == "HandlersAbandoned":
        return kind([example(models.PoppedMessage)])
    nested = {("Message", "info"): "PoppedMessage", ("JobFailed", "status"): "JobStatus"}
    arguments = {}
    for name, parameter in inspect.signature(kind).parameters.items():
        if inner := nested.get((kind.__name__, name)):
            arguments[name] = example(classes()[inner])
        elif parameter.default is parameter.empty:
            arguments[name] = 1 if name == "delay" else name
    return kind(**arguments)


def stored() -> list[tuple[str, str, bytes]]:
    """Return the release, the class name and the bytes of each pickle."""
    rows = map(str.split, FILE.read_text().splitlines())
    return [(release, name, base64.b64decode(text)) for release, name, text in rows]


def add(release: str) -> None:
    known = {data for _, _, data in stored()}
    with FILE.open("a") as file:
        for name, kind in sorted(classes().items()):
            if (data := pickle.dumps(example(kind), protocol=4)) in known:
                continue
            try:
                pickle.loads(data)
            except TypeError as error:
                print(f"release {release} cannot read its own {name}: {error}", file=sys.stderr)
            else:
                print(release, name, base64.b64encode(data).decode(), file=file)


if __name__ == "__main__":
    add(sys.argv[1])
