"""The results of django.tasks name the classes of errors, which must load under the names that are stored."""

import pkgutil
import subprocess
import sys
import unittest

import regent

STORED = {
    "regent": "ChildFailed ChildTimeout HandlerTimeout HandlersAbandoned JobCanceled JobFailed NoOutput RetryAfter "
    "SignalTimeout StepFailed StopForced Suspended",
    "regent._enqueue": "_Unsupported",
    "regent._outcome": "Postpone",
    "regent._push": "ItemsFailed",
    "regent._task_failure": "Refused Undecodable",
    "regent._types": "DeadLetter LeaseLost RegentError RolledBack",
    "regent._waiting": "Interrupted",
}
PATHS = [f"{module}.{name}" for module, names in STORED.items() for name in names.split()]


class StoredNamesTest(unittest.TestCase):
    def test_stored_names_are_read_and_written(self) -> None:
        for path in PATHS:
            with self.subTest(path):
                error = pkgutil.resolve_name(path)
                self.assertEqual(f"{error.__module__}.{error.__qualname__}", path)

    def test_names_resolve_before_the_client_is_imported(self) -> None:
        program = """
from django.utils.module_loading import import_string
assert import_string("regent._types.DeadLetter") is import_string("regent.DeadLetter")
"""
        subprocess.run([sys.executable, "-c", program], check=True)

    def test_every_public_error_is_listed(self) -> None:
        for value in (getattr(regent, name) for name in regent.__all__):
            if isinstance(value, type) and issubclass(value, BaseException):
                self.assertIn(f"{value.__module__}.{value.__name__}", PATHS)
