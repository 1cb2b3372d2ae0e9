"""Runs a project's commands and servers on a new database of the PostgreSQL server at DATABASE_URL."""

import contextlib
import json
import os
import re
import subprocess
import sys
import tempfile
import time
import unittest
import uuid
from collections.abc import Callable
from pathlib import Path
from typing import Any
from urllib.parse import urlencode

import django
import httpx
from django.db.backends.postgresql.base import Database
from loopback import reserve_port

HERE = Path(__file__).parent.resolve()
TIME_LIMIT = 300

# The other version runs only the tests that depend on Django's version or on the driver.
newest_only = unittest.skipIf(django.VERSION < (6,), "it runs with Django 6")


def execute(dsn: str, statement: str) -> list[Any]:
    """Return the first column of a statement's rows."""
    with contextlib.closing(Database.connect(dsn)) as connection:
        connection.autocommit = True
        cursor = connection.cursor()
        cursor.execute(statement)
        return [row[0] for row in cursor.fetchall()] if cursor.description else []


class ProjectTest(unittest.TestCase):
    directory: Path

    def setUp(self) -> None:
        self.admin, self.name = os.environ["DATABASE_URL"], f"shop_{uuid.uuid4().hex[:8]}"
        url = httpx.URL(self.admin)
        given = {"host": url.host, "port": url.port, "user": url.username, "password": url.password} | dict(url.params)
        self.server = {key: str(given[key]) for key in ("host", "port", "user", "password")}
        self.dsn = f"postgresql:///{self.name}?{urlencode(self.server)}"
        self.database: dict[str, Any] = {"ENGINE": "django.db.backends.postgresql", "NAME": self.name}
        self.database |= {key.upper(): value for key, value in self.server.items()}
        self.settings: dict[str, Any] = {"DATABASES": {"default": self.database}}
        self.variables = {"DATABASE_URL": self.dsn}
        self.processes: list[subprocess.Popen[bytes]] = []
        self.temporary = Path(self.enterContext(tempfile.TemporaryDirectory()))
        execute(self.admin, f"CREATE DATABASE {self.name}")
        self.addCleanup(self._drop_databases)

    def databases(self) -> list[str]:
        return sorted(execute(self.admin, f"SELECT datname FROM pg_database WHERE datname LIKE '%{self.name}%'"))

    def _drop_databases(self) -> None:
        for name in self.databases():
            execute(self.admin, f"DROP DATABASE {name} WITH (FORCE)")

    def sql(self, statement: str) -> list[Any]:
        return execute(self.dsn, statement)

    def _arguments(self, variables: dict[str, str]) -> dict[str, Any]:
        environment = os.environ | self.variables | {"SETTINGS": json.dumps(self.settings)} | variables
        return {"cwd": self.directory, "env": environment, "stdin": subprocess.DEVNULL, "stderr": subprocess.STDOUT}

    def python(self, *command: str, status: int = 0, **variables: str) -> str:
        """Run a program to its end, and return its output."""
        options = self._arguments(variables)
        done = subprocess.run(
            [sys.executable, *command], stdout=subprocess.PIPE, text=True, timeout=TIME_LIMIT, **options
        )
        self.assertEqual(done.returncode, status, done.stdout)
        return str(done.stdout)

    def manage(self, *command: str, status: int = 0, **variables: str) -> str:
        return self.python("manage.py", *command, status=status, **variables)

    def pytest(self, *arguments: str, **variables: Any) -> str:
        return self.python("-m", "pytest", "-q", "-p", "no:cacheprovider", "-W", "error", *arguments, **variables)

    def start(self, *command: str, **variables: str) -> subprocess.Popen[bytes]:
        """Start a program that runs until the end of the test."""
        with (self.temporary / "log").open("a") as log:
            process = subprocess.Popen([sys.executable, *command], stdout=log, **self._arguments(variables))
        self.processes.append(process)
        self.addCleanup(process.wait, TIME_LIMIT)
        self.addCleanup(process.terminate)
        return process

    def log(self) -> str:
        return re.sub(r'.*"GET /.*\n', "", (self.temporary / "log").read_text())

    def serve(self, *command: str, **variables: str) -> httpx.Client:
        """Start a web server whose last argument is its address."""
        address = f"127.0.0.1:{reserve_port(self)}"
        self.start(*command, address, **variables)
        client = self.enterContext(httpx.Client(base_url=f"http://{address}", timeout=TIME_LIMIT, verify=False))

        def answers() -> bool:
            with contextlib.suppress(httpx.ConnectError):
                return bool(client.get("/admin/"))
            return False

        self.wait_for(answers)
        return client

    def wait_for(self, condition: Callable[[], object]) -> None:
        deadline = time.monotonic() + TIME_LIMIT
        while not condition():
            ended = any(process.poll() is not None for process in self.processes)
            self.assertFalse(ended or time.monotonic() > deadline, self.log())
            time.sleep(0.1)
