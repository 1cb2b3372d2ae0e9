"""Pickles and the results of django.tasks name classes as the releases do, so that each can read the other's."""

import dataclasses
import pickle
import subprocess
import sys
import unittest

import regent

RELEASED = {
    "regent": "ChildFailed ChildOutcome ChildTimeout HandlerTimeout HandlersAbandoned JobCanceled JobFailed NoOutput "
    "RetryAfter SignalTimeout StepFailed StopForced Suspended",
    "regent._enqueue": "GeneratedId _Unsupported",
    "regent._kv": "Entry WriteResult",
    "regent._middleware": "Delivery Outgoing",
    "regent._outcome": "Postpone",
    "regent._push": "ItemsFailed",
    "regent._statements": "Pushed Scheduled",
    "regent._task_arguments": "_ByName",
    "regent._task_failure": "Failure Refused Undecodable",
    "regent._task_job": "JobStatus",
    "regent._task_query": "JobChanges JobCounts",
    "regent._types": "DeadLetter Item LeaseLost Message RegentError RolledBack",
    "regent._waiting": "Interrupted",
}
PATHS = [f"{module}.{name}" for module, names in RELEASED.items() for name in names.split()]


class StoredNamesTest(unittest.TestCase):
    def test_released_names_are_read_and_written(self) -> None:
        for path in PATHS:
            with self.subTest(path):
                module, _, name = path.rpartition(".")
                stored = f"c{module}\n{name}\np0\n.".encode()
                self.assertEqual(pickle.dumps(pickle.loads(stored), protocol=0), stored)

    def test_the_name_from_an_earlier_release_is_read(self) -> None:
        self.assertIs(pickle.loads(b"cregent._outbox\nPushed\n."), regent.Pushed)

    def test_names_resolve_before_the_client_is_imported(self) -> None:
        for expression in ("import_string('regent._types.DeadLetter')", r"loads(b'cregent._types\nDeadLetter\n.')"):
            program = f"""
from pickle import loads
from django.utils.module_loading import import_string
assert {expression} is import_string("regent.DeadLetter")
"""
            subprocess.run([sys.executable, "-c", program], check=True)

    def test_every_public_value_and_error_is_listed(self) -> None:
        classes = {value for value in vars(regent).values() if isinstance(value, type)}
        classes.remove(regent.PreparedJob)  # it refers to a client, which cannot be pickled
        for each in classes:
            if each.__name__ in regent.__all__ and (issubclass(each, Exception) or dataclasses.is_dataclass(each)):
                self.assertIn(f"{each.__module__}.{each.__name__}", PATHS)
