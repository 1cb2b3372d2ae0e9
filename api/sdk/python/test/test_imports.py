"""The generated models are imported on demand, and can be reached in every usual way."""

import subprocess
import sys
import unittest


class ImportTest(unittest.TestCase):
    def run_python(self, program: str) -> str:
        """Run a program in a new interpreter, which has imported nothing yet."""
        return subprocess.check_output([sys.executable, "-c", program], text=True).strip()

    def test_the_client_does_not_import_unused_models(self) -> None:
        self.assertEqual(
            self.run_python("import sys, regent; print('regent.rest.models.seek_request' in sys.modules)"), "False"
        )

    def test_models_and_their_modules_are_attributes(self) -> None:
        program = """
from regent.rest import models
print("SeekRequest" in dir(models), models.seek_request.SeekRequest is models.SeekRequest, hasattr(models, "Missing"))
"""
        self.assertEqual(self.run_python(program), "True True False")

    def test_a_wildcard_imports_every_model(self) -> None:
        program = """
import pkgutil
from regent.rest import models
from regent.rest.models import *
defined = {value.__module__ for value in list(globals().values()) if isinstance(value, type)}
print([m.name for m in pkgutil.iter_modules(models.__path__) if f"{models.__name__}.{m.name}" not in defined])
"""
        self.assertEqual(self.run_python(program), "[]")
