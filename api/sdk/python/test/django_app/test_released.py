"""A project without the app, which calls Regent.start(DATABASE_URL) in a module."""

import os
import subprocess

from harness import HERE, ProjectTest, execute, newest_only


class ReleasedTest(ProjectTest):
    directory = HERE / "released"

    def use_the_recipe(self) -> None:
        schema = self.temporary / "schema.sql"
        schema.write_bytes(subprocess.check_output([os.environ["REGENT_BIN"], "migrate", "print", "--plain"]))
        self.variables["SCHEMA"] = str(schema)

    def test_the_first_migrate_and_then_tests_beside_the_jobs_of_development(self) -> None:
        self.use_the_recipe()
        self.manage("migrate")
        self.sql("SELECT queen.push_v1('orders', '\"of development\"')")
        self.assertIn("Ran 6 tests", self.manage("test", IMPORTED_BY="tests", CONFIGURE="1"))
        self.assertIn("Ran 1 test", self.manage("test", "shop.tests.WithoutDatabase.check"))
        self.assertEqual(self.sql("SELECT payload FROM queen.pop_v1('orders', 10)"), ["of development"])
        self.assertEqual(self.databases(), [self.name])

    @newest_only
    def test_a_worker_that_starts_at_import(self) -> None:
        subprocess.run([os.environ["REGENT_BIN"], "migrate", "up", "--dsn", self.dsn], check=True, capture_output=True)
        self.sql("SELECT queen.push_v1('mail', '1')")
        self.assertIn("Ran 1 test", self.manage("test", "shop.tests.Worker.check", IMPORTED_BY="models", WORKER="1"))
        self.assertEqual(self.sql("SELECT payload FROM queen.pop_v1('mail')"), [1])
        self.assertEqual(self.databases(), [self.name])

    @newest_only
    def test_commands_work_without_the_database_but_other_programs_fail_to_start(self) -> None:
        execute(self.admin, f"DROP DATABASE {self.name}")
        self.assertIn("will try again at its first use", self.manage("check", IMPORTED_BY="models"))
        self.variables |= {"IMPORTED_BY": "settings", "DJANGO_SETTINGS_MODULE": "settings"}
        output = self.python("-c", "import django; django.setup()", status=1)
        self.assertIn("RuntimeError: the server cannot start", output)

    @newest_only
    def test_parallel_tests_in_kept_databases(self) -> None:
        self.manage("test", "--parallel", "2", "--keepdb", MIGRATE="1")
        for clone in (1, 2):  # as an interrupted run would leave it
            execute(
                f"{self.dsn}&dbname=test_{self.name}_{clone}", "SELECT queen.push_v1('orders', '1', 'Default', 'view')"
            )
        self.manage("test", "--parallel", "2", "--keepdb", MIGRATE="1", IMPORTED_BY="models")
        self.assertEqual(self.sql("SELECT to_regnamespace('queen')"), [None])

    @newest_only
    def test_a_named_test_database_and_a_client_in_the_settings(self) -> None:
        self.database["TEST"] = {"NAME": f"ci_{self.name}"}
        execute(self.admin, f"DROP DATABASE {self.name}")
        self.assertIn("Ran 6 tests", self.manage("test", IMPORTED_BY="settings"))
        self.assertEqual(self.databases(), [])

    @newest_only
    def test_pytest_imports_the_views_during_a_test(self) -> None:
        self.assertIn("6 passed", self.pytest(MIGRATE="1"))
        self.assertEqual((self.databases(), self.sql("SELECT to_regnamespace('queen')")), ([self.name], [None]))

    @newest_only
    def test_the_database_that_the_client_names_is_never_cleared(self) -> None:
        self.database["TEST"] = {"NAME": self.name}
        self.use_the_recipe()
        self.manage("migrate")
        self.sql("SELECT queen.push_v1('kept', '1')")
        self.manage("test", "--keepdb", "shop.tests.Committed.test_3")
        self.assertEqual(self.sql("SELECT payload FROM queen.pop_v1('kept')"), [1])
