"""Tasks with steps in a project's tests and in its worker."""

from harness import HERE, ProjectTest

_SCRIPT = """
from pipeline.tasks import sum_of_squares, summarize, summarize_async
from regent.django import job_of

plain, typed = job_of(summarize.enqueue("plain", 0.5)), sum_of_squares.enqueue([2, 3])
for job, name in (plain, "number"), (typed, "more"):
    next(status for status in job.watch() if status.state == "postponed")
    job.send_signal(name, 2)
print(plain.wait().return_value, typed.wait(), job_of(summarize_async.enqueue()).wait().return_value)
"""

_EMITTED_SCRIPT = """
from pipeline.tasks import spell, spell_in_steps
from regent.django import job_of

print("letters", [item.value for task in (spell, spell_in_steps) for item in job_of(task.enqueue("ab")).emitted()])
"""


class StepsTest(ProjectTest):
    directory = HERE / "project"

    def setUp(self) -> None:
        super().setUp()
        apps = [f"django.contrib.{name}" for name in ("admin", "auth", "contenttypes", "sessions", "messages")]
        self.settings["INSTALLED_APPS"] = [*apps, "regent.django", "shop", "pipeline"]

    def test_the_test_runner(self) -> None:
        self.assertIn("Ran 32 tests", self.manage("test", "pipeline.cases"))

    def test_a_worker(self) -> None:
        self.manage("migrate")
        self.start("manage.py", "regent_worker")
        output = self.manage("shell", "-c", _SCRIPT)
        self.assertRegex(output, r"\[1.0, 0.5, 0.25] 15 \[1.0, 0.5, .the output of child 0 of 'large' is lost")
        self.assertIn("letters ['a', 'b', 'a', 'b']", self.manage("shell", "-c", _EMITTED_SCRIPT))
        self.assertEqual(self.sql("SELECT text FROM shop_note ORDER BY text"), ["from a migration", "plain", "typed"])
        self.assertNotIn("Traceback", self.log())
