"""An application under steady load goes through a burst, deployments, a restart of PostgreSQL and a new password.

A request to RESTART_URL restarts the server at DATABASE_URL. With POOLER, the application connects through that.
"""

import itertools
import json
import os
import subprocess
import threading
import time
from typing import Any

import httpx
from harness import HERE, TIME_LIMIT, ProjectTest, execute

WAITING = "SELECT count(*) FROM jobs WHERE id <= {} AND id NOT IN (SELECT id FROM runs)"
OUT_OF_ORDER = """SELECT count(*) FROM (
    SELECT started < lag(ended) OVER (ORDER BY id) AS early FROM runs JOIN jobs USING (id)
    WHERE task = 'task-0' AND id > {} AND id <= {}) r WHERE early"""
MOST_AT_ONCE = """SELECT max((SELECT count(*) FROM runs WHERE started <= r.started AND r.started < ended))
    FROM runs AS r"""
IS_ORDERED = "SELECT ordered FROM queen.queues WHERE name = 'task-0'"


class DeploymentTest(ProjectTest):
    directory = HERE / "project"

    def setUp(self) -> None:
        super().setUp()
        self.credentials = self.temporary / "credentials"
        self.variables["CREDENTIALS"], self.database["ENGINE"] = str(self.credentials), "expiring"
        self.settings |= {"INSTALLED_APPS": ["regent.django", "fleet"], "ROOT_URLCONF": "fleet.urls"}
        self.settings |= {"MIDDLEWARE": [], "TEMPLATES": [], "TASKS": {"default": {"BACKEND": "regent.django.Backend"}}}
        self.pooled = "POOLER" in os.environ
        if self.pooled:
            self.credentials.write_text("{}")
            self.settings["DATABASES"]["direct"] = dict(self.database)
            self.settings["REGENT_DIRECT_DATABASE"] = "direct"
            self.database |= json.loads(os.environ["POOLER"])
        else:
            self.log_in_as("first")
        self.manage("migrate")
        self.sql("CREATE TABLE jobs (id serial, task text)")
        self.sql("CREATE TABLE runs (id int, started timestamptz, ended timestamptz)")
        self.refusals: list[int] = []
        self.restarting = False
        self.peak_connections = 0

    def log_in_as(self, user: str) -> None:
        execute(self.admin, f"CREATE ROLE {user} LOGIN SUPERUSER PASSWORD '{user}'")
        self.credentials.with_suffix(".new").write_text(json.dumps({"user": user, "password": user}))
        self.credentials.with_suffix(".new").replace(self.credentials)

    def site(self, release: int) -> httpx.Client:
        return self.serve("manage.py", "runserver", "--noreload", RELEASE=str(release))

    def worker(self, name: str, release: int) -> subprocess.Popen[bytes]:
        process = self.start("manage.py", "regent_worker", RELEASE=str(release), REGENT_WORKER_NAME=name)
        self.wait_for(lambda: self.sql(f"SELECT 1 FROM queen.workers WHERE name = '{name}'"))
        return process

    def stop(self, worker: subprocess.Popen[bytes]) -> None:
        self.processes.remove(worker)
        worker.terminate()
        self.assertEqual(worker.wait(TIME_LIMIT), 0, self.log())

    def enqueue(self, tasks: list[str], seconds: float = 0, kind: str = "plain") -> None:
        expected = self.restarting
        with self.sending:  # so that the numbers of jobs have the order of their commits
            status = self.web.get("/enqueue", params={"task": tasks, "seconds": seconds, "kind": kind}).status_code
        if status != 200 and not (expected or self.restarting):
            self.refusals.append(status)

    def last_job(self) -> Any:
        with self.sending:
            return self.sql("SELECT max(id) FROM jobs")[0]

    def await_jobs(self) -> None:
        """Wait until all jobs that have been enqueued so far have run."""
        last = self.last_job()

        def have_run() -> bool:
            [connections] = self.sql("SELECT count(*) FROM pg_stat_activity WHERE backend_type = 'client backend'")
            self.peak_connections = max(self.peak_connections, connections)
            self.assertEqual((self.sql("SELECT error FROM queen.log_dlq"), self.refusals), ([], []), self.log())
            return self.sql(WAITING.format(last)) == [0]

        self.wait_for(have_run)

    def start_load(self) -> None:
        ended = threading.Event()

        def load() -> None:
            for i in itertools.takewhile(lambda _: not ended.wait(0.2), itertools.count()):
                self.enqueue([f"task-{i % 50}" if i % 7 else "plain"], 0.05)

        thread = threading.Thread(target=load)
        thread.start()
        self.addCleanup(thread.join)
        self.addCleanup(ended.set)

    def test_an_ordinary_day(self) -> None:
        self.sending = threading.Lock()
        old_site, new_site = self.site(1), self.site(2)
        self.web = old_site
        first, second = self.worker("old-1", 1), self.worker("old-2", 1)
        self.start_load()

        # A burst of slow jobs would take 150 connections in each worker.
        self.enqueue([f"task-{i}" for i in range(15) for _ in range(10)], 1)
        self.await_jobs()
        # On a slow machine, the first jobs would end before the last had connected, even without a limit.
        self.assertLessEqual(self.sql(MOST_AT_ONCE)[0], 2 * 20)

        # The site is deployed before the workers, which are replaced one by one.
        self.web = new_site
        self.enqueue(["added", *["task-1"] * 10], kind="gift")
        self.stop(first)
        new = self.worker("new", 2)
        ordered_from = self.last_job()
        self.stop(second)
        second = self.worker("old-3", 1)
        self.enqueue(["task-0"] * 20, 0.05)
        self.await_jobs()
        self.assertEqual(self.sql(OUT_OF_ORDER.format(ordered_from, self.last_job())), [0])

        # A rollback takes effect after five minutes.
        self.web = old_site
        self.stop(new)
        self.assertEqual(self.sql(IS_ORDERED), [True])
        self.sql("""UPDATE queen.task_definitions
            SET last_seen_at = last_seen_at - interval '5 min', reported_since = reported_since - interval '5 min'""")
        self.wait_for(lambda: self.sql(IS_ORDERED) == [False])

        # PostgreSQL restarts while jobs are running, and the previous password no longer works.
        self.sql("CREATE SEQUENCE arrivals")
        self.enqueue(["plain", "awaited"], -1)
        self.wait_for(lambda: self.sql("SELECT last_value FROM arrivals") == [2])
        self.enqueue([*(f"task-{i}" for i in range(10)), "plain", "awaited"], 1)
        self.restarting = True
        if not self.pooled:
            self.log_in_as("second")
            execute(self.admin, "ALTER ROLE first PASSWORD 'changed'")
        httpx.post(os.environ["RESTART_URL"], timeout=TIME_LIMIT).raise_for_status()
        self.wait_for(lambda: self.web.get("/enqueue", params={"seconds": 0, "kind": "plain"}).status_code == 200)
        time.sleep(self.pooled)  # the pooler's server_login_retry
        self.restarting = False
        self.enqueue([f"task-{i}" for i in range(50)])
        self.await_jobs()

        self.assertNotRegex(self.log(), "too many clients|connection slots")
        [jobs], [runs] = self.sql("SELECT count(DISTINCT id) FROM runs"), self.sql("SELECT count(*) FROM runs")
        print(f"{jobs} jobs, {runs} runs, at most {self.peak_connections} connections")
