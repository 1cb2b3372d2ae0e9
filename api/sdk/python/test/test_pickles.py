"""A value from the pickle of a release has the defaults of the fields that were added since."""

import copy
import dataclasses
import pickle
import unittest
from collections.abc import Callable
from typing import Any

import attrs
from released_pickles import classes, example, stored

from regent import Failure
from regent.rest import models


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
    def test_a_released_value_is_like_a_new_one(self) -> None:
        copiers: list[Callable[[Any], Any]] = [copy.copy, copy.deepcopy, lambda v: pickle.loads(pickle.dumps(v))]
        for release, name, data in stored():
            with self.subTest(name, release=release):
                value, expected = pickle.loads(data), observe(example(classes()[name]))
                self.assertEqual(observe(value), expected)
                for copier in copiers:
                    self.assertEqual(observe(copier(value)), expected)

    def test_every_public_value_and_error_has_a_pickle(self) -> None:
        self.assertEqual({name for _, name, _ in stored()}, set(classes()), "run released_pickles.py")

    def test_any_generated_class_can_gain_a_field(self) -> None:
        for kind in filter(attrs.has, (getattr(models, name) for name in models.__all__)):
            with self.subTest(kind.__name__):
                value: Any = object.__new__(kind)
                value.__setstate__({})
                observe(value)

    def test_a_stored_field_is_kept_and_an_unset_one_is_not_sent(self) -> None:
        failure = dataclasses.replace(example(Failure), headers={"a": "b"})
        options = {"leaseTime": 5, "unknown": 1}
        for protocol in range(pickle.HIGHEST_PROTOCOL + 1):
            self.assertEqual(pickle.loads(pickle.dumps(failure, protocol)).headers, {"a": "b"})
            data = pickle.dumps(models.ConfigureOptions.from_dict(options), protocol)
            self.assertEqual(pickle.loads(data).to_dict(), options)
