"""The connections and processes of a worker with many tasks."""

import time

from harness import HERE, ProjectTest, newest_only


@newest_only
class SlotsTest(ProjectTest):
    directory = HERE / "project"

    def enqueue(self, program: str) -> None:
        self.settings |= {"INSTALLED_APPS": ["regent.django", "burst"], "TASKS": {}, "ROOT_URLCONF": None}
        self.settings |= {"MIDDLEWARE": [], "TEMPLATES": []}
        self.sql("CREATE TABLE events (what text, session int)")
        self.manage("migrate")
        self.manage("shell", "-c", f"from burst.tasks import *\n{program}")

    def count(self, what: str) -> int:
        return int(self.sql(f"SELECT count(*) FROM events WHERE what LIKE '{what}'")[0])

    def check_burst(self, limit: int, jobs: int) -> None:
        self.wait_for(lambda: self.count("started") >= limit)
        time.sleep(1)
        self.assertEqual(self.log().count("entered"), limit)
        self.sql("INSERT INTO events VALUES ('release')")
        self.wait_for(lambda: self.count("finished") == jobs)
        self.assertEqual(self.sql("SELECT count(DISTINCT session) FROM events WHERE what = 'started'"), [limit])

    def test_a_burst_takes_20_connections_even_if_they_are_kept(self) -> None:
        self.database["CONN_MAX_AGE"] = 600
        self.enqueue(
            "for task in slow * 4: task.enqueue(1)\n"
            "for s in ('SELECT 1', 'SELECT 1 AS cursor', 'SELECT pg_advisory_lock(1)', 'CREATE TEMP TABLE t ()'):\n"
            "    keeper.enqueue(s)"
        )
        self.start("manage.py", "regent_worker", *(f"slow-{i}" for i in range(15)))
        self.check_burst(20, 60)

        # A handler that waits keeps its connection only if it has state there.
        self.start("manage.py", "regent_worker", "keeper", "child", "--max-running=8")
        self.wait_for(lambda: self.count("kept") + self.count("closed") == 4)
        self.assertEqual(self.count("kept"), 3)

    def test_tasks_with_separate_threads_keep_no_more_connections_than_there_are_slots(self) -> None:
        self.database["CONN_MAX_AGE"] = 600
        self.enqueue("pass")
        rounds = [["meet-plain"] * 2, ["meet-async"] * 2, ["meet-single-0", "meet-single-1"], ["meet-plain"] * 2]
        self.start("manage.py", "regent_worker", *{task for tasks in rounds for task in tasks}, "--max-running=2")
        self.wait_for(lambda: self.sql("SELECT count(*) FROM queen.workers") == [1])
        for kind, tasks in enumerate(rounds):
            for task in tasks:
                self.sql(f"SELECT queen.enqueue_v1('{task}', '{kind}')")
            self.wait_for(lambda expected=2 * kind + 2: self.count("met") == expected)  # type: ignore[misc]
        sessions = "SELECT count(*) FROM pg_stat_activity WHERE pid IN (SELECT session FROM events)"
        self.wait_for(lambda: self.sql(sessions) == [2])

    def test_no_more_tasks_run_than_the_pool_has_connections(self) -> None:
        self.database["OPTIONS"] = {"pool": True}
        self.enqueue("for n in range(10): slow[0].enqueue(n), parent.enqueue(n)")
        self.start("manage.py", "regent_worker", "slow-0", "parent", "child")
        self.check_burst(4, 10)
        self.wait_for(lambda: self.count("parent %") == 10)
        self.assertNotIn("failed", self.log())

    def test_handlers_that_keep_a_connection_without_a_slot_do_not_exhaust_the_pool(self) -> None:
        self.database["OPTIONS"] = {"pool": {"min_size": 1, "timeout": 10}}
        self.enqueue("stuck.enqueue(0), keeper.enqueue('SELECT pg_advisory_lock(1)'), slow[0].enqueue(0)")
        self.start("manage.py", "regent_worker", "stuck", "keeper", "child", "--grace=0.1")
        self.wait_for(lambda: self.count("started") + self.count("kept") == 2 or "PoolTimeout" in self.log())

        # The only slot stays held, so the last job needs the reserve.
        program = "import regent._worker._slots as s, django.core.management as m; s.STALL_TIME = 0.5"
        self.start("manage.py", "shell", "-c", f"{program}; m.call_command('regent_worker', 'slow-0', 'slow-1')")
        self.wait_for(lambda: self.count("started") == 2 or "PoolTimeout" in self.log())
        self.sql("SELECT queen.enqueue_v1('slow-1', '0')")
        self.wait_for(lambda: self.count("started") == 3 or "PoolTimeout" in self.log())
        self.sql("INSERT INTO events VALUES ('release')")
        self.assertNotIn("PoolTimeout", self.log())

    def test_a_task_that_fails_during_a_stop_runs_again(self) -> None:
        self.enqueue("")
        self.settings |= {"TASKS": {"default": {"BACKEND": "regent.django.Backend"}}}
        program = "from burst.stopped import convert; import django.core.management as m; convert.enqueue()"
        self.manage("shell", "-c", program + "; m.call_command('regent_worker', 'default')" * 2)
        self.assertEqual(self.sql("SELECT what FROM events"), ["SUCCESSFUL"])

    def test_processes_are_replaced_after_max_jobs(self) -> None:
        self.enqueue("for n in range(2): child.enqueue(n)")
        worker = self.start("manage.py", "regent_worker", "child", "--max-jobs=1")
        self.wait_for(lambda: self.count("child") == 2)
        self.assertGreaterEqual(self.log().count("Working on child."), 2)
        worker.terminate()
        self.assertEqual(worker.wait(), 0, self.log())
