"""Runs the README's examples that are marked py. Those marked python are run by TestPackages."""

import os
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from typing import Any

import psycopg
from libraries import DSN  # it also configures Django

from regent import Item
from regent.testing import drain

README = (Path(__file__).parent.parent / "README.md").read_text()


def examples(heading: str) -> list[str]:
    section = README.split(f"\n## {heading}\n")[1].split("\n## ")[0]
    return re.findall("```py\n(.*?)```", section, re.DOTALL)


class Examples(unittest.TestCase):
    def test_the_first_program(self) -> None:
        program = re.findall("```py\n(.*?)```", README, re.DOTALL)[0]
        with subprocess.Popen([sys.executable, "-uc", program], stdout=subprocess.PIPE, text=True) as process:
            assert process.stdout
            line = process.stdout.readline()
            process.terminate()
        self.assertEqual((line, process.returncode), ("sending to anna@example.com\n", 0))

    def test_your_own_transaction(self) -> None:
        database = self.enterContext(psycopg.connect(DSN, autocommit=True))
        database.execute("CREATE TABLE orders (id bigint, customer text); CREATE TABLE invoices (id bigint)")
        names: dict[str, Any] = {}
        for example in examples("Your own transaction"):
            exec(example, names)
        self.addCleanup(names["engine"].dispose)
        self.assertEqual(drain(names["regent"], "new-orders", names["invoice"]), 5)
        joined = database.execute("SELECT id FROM orders JOIN invoices USING (id) ORDER BY id").fetchall()
        self.assertEqual(joined, [(1,), (2,), (3,), (4,), (5,)])
        self.assertIsNotNone(names["regent"].timers("reminders").get("order-1"))

    def test_handlers(self) -> None:
        [example] = examples("Handlers")
        names: dict[str, Any] = {}
        exec(example, names)
        sessions = set()
        names["regent"].push(self.id(), Item(1), Item(2))
        drain(names["regent"], self.id(), lambda _: sessions.add(names["Session"]()))
        self.assertEqual(len(sessions), 2)

    def test_opentelemetry(self) -> None:
        [example] = examples("OpenTelemetry")
        self.assertIn('"name": "send signups"', subprocess.check_output([sys.executable, "-c", example], text=True))

    def test_testing(self) -> None:
        path = Path(self.enterContext(tempfile.TemporaryDirectory()), "test_example.py")
        path.write_text("".join(examples("Testing")))
        command = [sys.executable, "-m", "pytest", "-q", os.fspath(path)]
        self.assertIn("\n2 passed", subprocess.run(command, capture_output=True, text=True).stdout)

    def test_the_listed_versions_are_the_tested_ones(self) -> None:
        pins = dict(re.findall(r"(?m)^([\w-]+).*==(.*)", Path(__file__).with_name("requirements.txt").read_text()))
        for name in ("SQLAlchemy", "Django", "psycopg", "psycopg2-binary", "asyncpg", "opentelemetry-sdk"):
            self.assertIn(f" {pins[name]}", README, name)
