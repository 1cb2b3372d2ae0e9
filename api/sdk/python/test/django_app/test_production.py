"""The app with what surrounds it in production: restarts, credentials, poolers, tenants and other packages."""

import json
import os
import subprocess
import sys
import unittest
import uuid
from pathlib import Path
from typing import ClassVar

import django
from harness import HERE, ProjectTest, execute, newest_only


class ProductionTest(ProjectTest):
    directory = HERE / "project"
    template: ClassVar[str | None] = None

    def migrate(self) -> None:
        """Migrate the database, or after the first time copy one that was."""
        if template := type(self).template:
            execute(self.admin, f"DROP DATABASE {self.name}")
            execute(self.admin, f"CREATE DATABASE {self.name} TEMPLATE {template}")
            return
        self.manage("migrate")
        template = type(self).template = f"migrated_{uuid.uuid4().hex[:8]}"
        execute(self.admin, f"CREATE DATABASE {template} TEMPLATE {self.name}")
        self.addClassCleanup(execute, self.admin, f"DROP DATABASE {template}")

    def role(self, suffix: str) -> dict[str, str]:
        name = f"{self.name}_{suffix}"
        execute(self.admin, f"CREATE ROLE {name} LOGIN SUPERUSER PASSWORD '{suffix}'")
        self.addCleanup(execute, self.admin, f"DROP ROLE {name}")
        return {"user": name, "password": suffix}

    def await_note(self, text: str) -> None:
        def has_run() -> bool:
            self.assertEqual(self.sql("SELECT error FROM queen.log_dlq"), [])
            return text in self.sql("SELECT text FROM shop_note")

        self.wait_for(has_run)

    def start_worker(self) -> None:
        self.start("manage.py", "regent_worker", "default")
        self.await_note("from a migration")

    def run_note(self, task: str, text: str) -> None:
        payload = json.dumps({"task": f"shop.tasks.{task}", "args": [text]})
        self.sql(f"SELECT queen.enqueue_v1('default', '{payload}')")
        self.await_note(text)

    def end_sessions(self) -> None:
        """To a client, this looks like a restart."""
        sessions = f"pg_stat_activity WHERE datname = '{self.name}' AND backend_type = 'client backend'"
        execute(self.admin, f"SELECT pg_terminate_backend(pid, 60000) FROM {sessions}")

    def check_restart(self) -> None:
        self.migrate()
        self.start_worker()
        self.run_note("note_async", "async before")
        self.wait_for(lambda: self.sql("SELECT sum(total_consumed) FROM queen.log_consumers") == [2])
        self.end_sessions()
        for task in ("note", "note_async"):
            self.run_note(task, f"{task} after")

    def test_kept_connections_after_a_restart(self) -> None:
        self.database["CONN_MAX_AGE"] = 600
        self.check_restart()

    @newest_only
    def test_a_pool_after_a_restart(self) -> None:
        self.database["OPTIONS"] = {"pool": {"min_size": 10}}
        self.check_restart()

    @newest_only
    def test_credentials_that_expire(self) -> None:
        self.migrate()
        first, second, file = self.role("first"), self.role("second"), self.temporary / "credentials"
        self.database["ENGINE"], self.variables["CREDENTIALS"] = "expiring", str(file)
        file.write_text(json.dumps(first))
        self.start_worker()
        file.write_text(json.dumps(second))
        execute(self.admin, f"ALTER ROLE {first['user']} NOLOGIN")
        self.end_sessions()
        self.run_note("note", "after")

    @newest_only
    def test_a_role_that_is_mapped_to_a_tenant(self) -> None:
        self.migrate()
        role = self.role("tenant")
        self.sql(f"INSERT INTO queen.tenant_roles VALUES ('{role['user']}', gen_random_uuid())")
        self.database |= {name.upper(): value for name, value in role.items()}
        self.manage("shell", "-c", "from shop.tasks import chain; chain.enqueue('of the tenant')")
        self.start("manage.py", "regent_worker", "default")
        self.await_note("of the tenant")
        self.assertEqual(self.sql("SELECT text FROM shop_note"), ["of the tenant"])

    @newest_only
    def test_behind_pgbouncer(self) -> None:
        self.sql(f"ALTER DATABASE {self.name} SET synchronous_commit = on")  # the tests' server has it off
        direct = dict(self.database)
        self.database |= json.loads(os.environ["POOLER"])
        self.assertIn("Set REGENT_DIRECT_DATABASE", self.manage("migrate", status=1))
        self.settings["DATABASES"]["direct"], self.settings["REGENT_DIRECT_DATABASE"] = direct, "direct"
        self.manage("migrate")
        self.start_worker()
        self.run_note("note", "later")
        listeners = "pg_stat_activity WHERE datname = current_database() AND application_name = 'regent listen'"
        self.wait_for(lambda: self.sql(f"SELECT count(*) FROM {listeners}") == [1])
        self.assertNotRegex(self.log(), "ERROR|WARN(?!.*risky database setting)")

    @newest_only
    def test_migrate_check(self) -> None:
        self.migrate()
        self.manage("migrate", "--check")
        self.sql("UPDATE queen.schema_functions SET hash = 'earlier'")
        self.assertIn("Regent's schema is not ready", self.manage("migrate", "--check", status=1))
        self.sql("DROP SCHEMA queen, queen_streams CASCADE")
        self.assertIn("Regent's schema is not ready", self.manage("migrate", "--check", status=1))
        self.assertEqual(self.sql("SELECT to_regnamespace('queen')"), [None])

    @newest_only
    def test_a_task_of_another_backend(self) -> None:
        self.migrate()
        immediate = {"BACKEND": "django.tasks.backends.immediate.ImmediateBackend", "QUEUES": []}
        self.settings["TASKS"] = {"default": immediate, "regent": {"BACKEND": "regent.django.Backend"}}
        self.manage("shell", "-c", "from shop.tasks import note; note.using(backend='regent').enqueue('moved')")
        self.start_worker()
        self.await_note("moved")

    def backport(self, version: str, *apps: str, status: int = 0) -> str:
        target = Path(sys.prefix, "backports", version)
        if not (target / "installed").exists():
            pip = [sys.executable, "-m", "pip", "install", "--quiet", "--disable-pip-version-check", "--no-deps"]
            packages = [f"django-tasks=={version}", "django-stubs-ext==5.2.5", "typing-extensions==4.15.0"]
            subprocess.run([*pip, "--upgrade", "--no-compile", "--target", target, *packages], check=True)
            (target / "installed").touch()
        path = f"{target}:{os.environ['PYTHONPATH']}"
        return self.python(str(HERE / "backport.py"), *apps, status=status, PYTHONPATH=path)

    def test_the_backport(self) -> None:
        self.migrate()
        self.sql("SELECT queen.delete_queue_v1('default')")
        if django.VERSION >= (6,):
            self.backport("0.12.0")
            self.backport("0.12.0", "django_tasks")
            return
        for version in ("0.7.0", "0.8.1", "0.9.0", "0.11.0"):
            with self.subTest(version):
                self.backport(version)
        self.assertIn("needs django-tasks 0.7 or later, but 0.6.1 is installed", self.backport("0.6.1", status=1))

    @unittest.skipIf(django.VERSION >= (6,), "only the environment of Django 5 has gevent")
    def test_a_worker_under_gevent_names_the_remedy(self) -> None:
        self.migrate()
        patched = "from gevent import monkey; monkey.patch_all(); import django.core.management as m; "
        self.variables["DJANGO_SETTINGS_MODULE"] = "settings"
        log = self.python("-c", patched + "m.execute_from_command_line()", "regent_worker", "default", status=1)
        self.assertIn("Start the worker without the patch", log)
        self.assertEqual(self.sql("SELECT state FROM queen.jobs WHERE task = 'shop.tasks.note'"), ["pending"])
