"""A Django project with one task, which is Regent's or django-tasks-db's through django.tasks, or Procrastinate's."""

import contextlib
import os
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import django
from django.conf import settings
from django.core.management import call_command
from django.db import close_old_connections, transaction
from psycopg.conninfo import conninfo_to_dict
from systems import Call, Config, Payload, Push, tune_procrastinate

# A worker of django-tasks-db runs one task at a time, and has no notifications. Four of them keep two cores busy, and
# more would only poll more often. The default interval is a second.
DB_WORKERS, DB_WORKER_INTERVAL = 4, 0.1


def project_settings(config: Config) -> dict[str, Any]:
    options = conninfo_to_dict(config["dsn"])
    names = {"NAME": "dbname", "USER": "user", "PASSWORD": "password", "HOST": "host", "PORT": "port"}
    database = {setting: options.pop(name, "") for setting, name in names.items()}
    database |= {"ENGINE": "django.db.backends.postgresql", "CONN_MAX_AGE": 0 if config["reconnect"] else None}
    app, backend = {
        "regent": ("regent.django", "regent.django.Backend"),
        "django-tasks-db": ("django_tasks_db", "django_tasks_db.DatabaseBackend"),
    }.get(config["system"].removesuffix("-defaults"), ("procrastinate.contrib.django", None))
    return {
        "DATABASES": {"default": {"OPTIONS": options, **database}},
        "INSTALLED_APPS": [app],
        "TASKS": {"default": {"BACKEND": backend}} if backend else {},
        "REGENT_OPTIONS": {"program": os.path.abspath(config["program"])},
    }


class DjangoSystem:
    def __init__(self, config: Config, call: Call) -> None:
        settings.configure(**project_settings(config))
        django.setup()
        from . import jobs  # a task can be declared only now

        self._config, self._name = config, config["system"].removesuffix("-defaults")
        self._enqueue = jobs.declare(self._name, config, call)
        self.processes = DB_WORKERS if self._name == "django-tasks-db" else 1

    def install(self) -> None:
        call_command("migrate", verbosity=0)
        payloads = self._config["payloads"]
        with ThreadPoolExecutor(self._config["connections"]) as callers:
            list(callers.map(self._push, (payloads[n % len(payloads)] for n in range(self._config["backlog"]))))

    @contextlib.contextmanager
    def pusher(self) -> Iterator[Push]:
        def request(payload: Payload) -> None:
            push(payload)
            close_old_connections()  # as Django does after each request

        push = self._push if self._config["via"] == "transaction" else self._enqueue
        yield request if self._config["reconnect"] else push

    def work(self) -> None:
        if self._name == "regent":
            call_command("regent_worker", concurrency=self._config["handlers"], verbosity=0)
        elif self._name == "django-tasks-db":
            interval = DB_WORKER_INTERVAL if self._config["system"] == self._name else 1
            call_command("db_worker", interval=interval, startup_delay=False, verbosity=0)
        else:
            self._run_procrastinate()

    def _push(self, payload: Payload) -> None:
        with transaction.atomic():
            self._enqueue(payload)

    def _run_procrastinate(self) -> None:
        """Do the same as "manage.py procrastinate worker", which has no option for the size of its pool."""
        from procrastinate import PsycopgConnector
        from procrastinate.contrib.django import app

        with app.replace_connector(PsycopgConnector(conninfo=self._config["dsn"], **tune_procrastinate(self._config))):
            app.run_worker(concurrency=self._config["handlers"])
