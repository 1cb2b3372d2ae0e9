"""Values and errors can be pickled and copied, as multiprocessing and caches do."""

import copy
import dataclasses
import inspect
import pickle
import unittest
from collections.abc import Callable
from typing import Any

import attrs

import regent.testing
from regent.rest import models


def classes() -> dict[str, type]:
    """Return the public classes whose instances can be pickled."""
    found = {name: getattr(models, name) for name in ("Job", "PoppedMessage", "PushResult")}
    for module in regent, regent.testing:
        for name in module.__all__:
            value = getattr(module, name)
            if isinstance(value, type) and (issubclass(value, Exception) or dataclasses.is_dataclass(value)):
                found[name] = value
    del found["PreparedJob"]  # it refers to a client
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


def observe(value: Any) -> dict[str, object]:
    """Return all that a program can see of a value."""
    names = set(dir(value)) - {"characters_written"}  # most instances of OSError lack it
    seen = {name: getattr(value, name) for name in names if not name.startswith("__")}
    seen = {name: member for name, member in seen.items() if not callable(member)}
    seen |= {"type": type(value), "repr": repr(value), "str": str(value)}
    if isinstance(value, Exception):
        return seen
    seen |= {"==": value, "hash": value.__hash__ and hash(value)}
    if dataclasses.is_dataclass(type(value)):
        return seen | {"asdict": dataclasses.asdict(value), "replace": dataclasses.replace(value)}
    return seen | {"asdict": attrs.asdict(value), "replace": attrs.evolve(value)}


class Pickles(unittest.TestCase):
    def test_a_copy_is_like_its_original(self) -> None:
        copiers: list[Callable[[Any], Any]] = [copy.copy, copy.deepcopy, lambda v: pickle.loads(pickle.dumps(v))]
        for name, kind in classes().items():
            for copier in copiers:
                with self.subTest(name):
                    self.assertEqual(observe(copier(example(kind))), observe(example(kind)))

    def test_an_unset_field_is_still_not_sent(self) -> None:
        options = {"leaseTime": 5, "unknown": 1}
        for protocol in range(pickle.HIGHEST_PROTOCOL + 1):
            data = pickle.dumps(models.ConfigureOptions.from_dict(options), protocol)
            self.assertEqual(pickle.loads(data).to_dict(), options)
