"""The app with Django's commands, test runners and web servers."""

import json
import os
import re
import signal
from typing import Any

import httpx
from harness import HERE, ProjectTest, execute, newest_only

GUNICORN = "-m", "gunicorn", "django.core.wsgi:get_wsgi_application()", "--workers=2", "--preload", "--bind"


class AppTest(ProjectTest):
    directory = HERE / "project"

    def notes(self) -> list[str]:
        return self.sql("SELECT text FROM shop_note ORDER BY text")

    def finish(self, web: httpx.Client, name: str, *args: object) -> Any:
        """Enqueue a task and return its result when it has one."""
        path = f"/{name}/{web.get(f'/{name}/', params={'args': json.dumps(args)}).json()['id']}/"
        self.wait_for(lambda: web.get(path).json()["status"] in ("SUCCESSFUL", "FAILED"))
        return web.get(path).json()

    def test_the_test_runner(self) -> None:
        order = "--shuffle" if os.environ.get("REGENT_TEST_EXPLORE") else "--shuffle=1"
        self.assertRegex(self.manage("test", order), r"Ran \d\d tests")
        self.assertEqual((self.databases(), self.sql("SELECT to_regnamespace('queen')")), ([self.name], [None]))

    @newest_only
    def test_pytest_without_migrations_and_with_a_pool(self) -> None:
        self.database["OPTIONS"] = {"pool": True, "server_side_binding": True}
        self.assertIn("17 passed", self.pytest("--no-migrations", "-k", "Commits or Console or TypedTasks"))
        self.assertEqual(self.databases(), [self.name])

    @newest_only
    def test_a_worker_process_with_sentry(self) -> None:
        self.manage("migrate")
        self.start("tracked.py", "regent_worker", "default", "--processes=1")
        script = """from regent.django import job_of
from shop.tasks import fail_as, note_once
for user in "abcde": fail_as.enqueue(user)
print(job_of(note_once.enqueue("once")).wait().return_value)"""
        self.assertIn("ONCE", self.manage("shell", "-c", script))
        self.wait_for(lambda: self.sql("SELECT count(*) FROM queen.log_dlq") == [5])
        self.assertCountEqual(re.findall(r"event shop.tasks.fail_as (\w+)", self.log()), "abcde")

    def test_gunicorn_and_a_worker(self) -> None:
        self.database["ATOMIC_REQUESTS"] = True
        self.manage("migrate")
        # It could not start a server.
        web = self.serve(
            *GUNICORN, DJANGO_SETTINGS_MODULE="settings", REGENT_BIN="/nonexistent", HOME=str(self.temporary)
        )
        self.assertEqual(web.get("/note/", params={"args": '["committed"]', "note": "row"}).status_code, 200)
        self.assertEqual(web.get("/note/", params={"args": '["rolled back"]', "note": "row"}).status_code, 500)
        invoice = f"/bill/{web.get('/bill/').json()['reference']}/"
        self.assertEqual(web.get(invoice).json(), {"state": "pending"})

        worker = self.start("manage.py", "regent_worker", PERIODIC="shop.tasks.chain")
        self.wait_for(lambda: web.get(invoice).json() == {"state": "completed"})
        self.assertEqual(self.finish(web, "note_async", "async")["value"], "ASYNC")
        result = self.finish(web, "flaky", 9)
        self.assertEqual(result["errors"], [f"KeyError: 'attempt {attempt}'" for attempt in (1, 2, 3)])
        self.assertEqual([name.rpartition(":")[2] for name in result["workers"]], [str(worker.pid)] * 3)
        # As after a crash, it is delivered three times although it has no retries.
        self.assertEqual(self.finish(web, "disconnect")["classes"], ["django.db.utils.OperationalError"] * 3)
        schedules = "SELECT concat_ws(' ', queue, cron, timezone) FROM queen.schedules ORDER BY 1"
        expected = ["shop.tasks.chain @yearly America/Chicago", "shop.tasks.clean_up 0 6 1 1 * Europe/Berlin"]
        self.assertEqual(self.sql(schedules), expected)  # the first has Django's default TIME_ZONE
        self.sql("SELECT queen.fire_schedule_v1(queue, name) FROM queen.schedules")
        self.wait_for(lambda: {"cleaned up", "periodic"} <= set(self.notes()))
        self.sql("DELETE FROM shop_note WHERE text IN ('cleaned up', 'periodic')")
        self.assertEqual(self.finish(web, "special", "exit")["errors"], ["SystemExit: 3"] * 3)
        self.assertIn("HandlerTimeout", self.finish(web, "overrun", True)["errors"][0])
        self.assertEqual(self.finish(web, "overrun", False)["status"], "SUCCESSFUL")

        # Newer code has another task, and another argument. The last job fails inside its function.
        calls = {"task": "shop.tasks.later"}, {"kwargs": {"name": "Ada", "title": "Dr"}}, {"args": [7]}
        payloads = (json.dumps({"task": "shop.tasks.greet"} | call) for call in calls)
        jobs = [self.sql(f"SELECT queen.enqueue_v1('default', '{payload}')")[0] for payload in payloads]

        def states() -> list[str]:
            return [self.sql(f"SELECT state FROM queen.get_job_v2('{job}')")[0] for job in jobs]

        self.wait_for(lambda: states() == ["retrying", "retrying", "dead_letter"])
        self.assertRegex(self.sql(f"SELECT last_error FROM queen.get_job_v2('{jobs[1]}')")[0], "^waiting for.*title")
        # One statement for both rows could deadlock with the worker's claim.
        key = 'partition_id::text || "offset"'
        for row in self.sql(f"SELECT {key} FROM queen.log_open_messages WHERE refused_at IS NOT NULL"):
            self.sql(f"UPDATE queen.log_open_messages SET refused_at = now() - interval '10 min' WHERE {key} = '{row}'")
        self.wait_for(lambda: states() == ["dead_letter"] * 3)

        held = web.get("/hold/", params={"args": '["held"]'}).json()["id"]
        self.wait_for(lambda: "held" in self.notes())
        self.assertEqual(web.get(f"/hold/{held}/").json()["status"], "RUNNING")
        worker.send_signal(signal.SIGTERM)
        self.sql("INSERT INTO shop_note (text) VALUES ('release')")
        self.assertEqual(worker.wait(), 0, self.log())
        self.assertEqual(web.get(f"/hold/{held}/").json()["status"], "SUCCESSFUL")
        self.assertEqual(self.notes(), ["ada 7", "async", "committed", "from a migration", "held", "release", "row"])

    @newest_only
    def test_migrate_upgrades_another_alias_with_its_options(self) -> None:
        owner, login = f"{self.name} owner", f"{self.name}_login"
        execute(self.admin, f'CREATE ROLE "{owner}"')
        execute(self.admin, f"CREATE ROLE {login} LOGIN PASSWORD 'it''s \\ odd' IN ROLE \"{owner}\"")
        self.addCleanup(execute, self.admin, f'DROP ROLE {login}, "{owner}"')
        self.addCleanup(self._drop_databases)
        execute(self.admin, f'ALTER DATABASE {self.name} OWNER TO "{owner}"')
        services = self.temporary / "services"
        services.write_text("[shop]\nhost={host}\nport={port}\ndbname={name}\n".format(**self.server, name=self.name))
        self.variables["PGSERVICEFILE"] = str(services)
        options = {"service": "shop", "assume_role": owner, "sslmode": "prefer", "isolation_level": 3}
        options |= {"options": "-c statement_timeout=60000", "connect_timeout": 30, "keepalives_idle": 30}
        jobs = {"ENGINE": self.database["ENGINE"], "USER": login, "PASSWORD": "it's \\ odd", "OPTIONS": options}
        sqlite = {"ENGINE": "django.db.backends.sqlite3", "NAME": str(self.temporary / "sqlite")}

        self.settings = {"DATABASES": {"default": sqlite}}
        self.assertIn("regent.E002", self.manage("check", status=1))
        self.settings = {"DATABASES": {"default": sqlite, "jobs": jobs}, "REGENT_DATABASE": "jobs"}
        self.assertIn("manage.py migrate installs", self.manage("regent_worker", status=1))
        self.assertIn("Regent's schema is up to date", self.manage("migrate", "--database", "jobs"))
        self.assertEqual(
            self.sql("SELECT pg_get_userbyid(nspowner) FROM pg_namespace WHERE nspname = 'queen'"), [owner]
        )

        # An upgrade of the package changes the functions, and gives Django no new migration.
        self.sql("DROP FUNCTION queen.ensure_job_queue_v1; UPDATE queen.schema_functions SET hash = 'earlier'")
        self.assertIn("No migrations to apply", self.manage("migrate", "--database", "jobs"))
        self.assertEqual(self.sql("SELECT queen.ensure_job_queue_v1('default')"), [False])
        self.assertIn("No changes detected", self.manage("makemigrations", "--check"))
        self.assertEqual(self.manage("dumpdata", "regent", "--all", "--database", "jobs").strip(), "[]")
