"""Follows docs/start/django.md in a project that Django has just generated."""

import re

import django
from harness import HERE, ProjectTest

MANUAL = (HERE.parents[4] / "docs/start/django.md").read_text()

VIEWS = """
from django.http import HttpResponse
from shop.tasks import welcome

def status(request, id):
    result = welcome.get_result(id)
    return HttpResponse(result.return_value if result.is_finished else result.status)

urlpatterns += [path("new/", lambda request: HttpResponse(welcome.enqueue("Ada").id)), path("<id>/", status)]
"""

EXPORT = """
from regent.django import enqueue_many, job_of
from shop.tasks import export
result, _ = enqueue_many(export, [(7, "de"), (8, "en")])
job_of(result).wait()
result.refresh()
print(result.return_value, job_of(result).status().progress)
"""

ONBOARD = """
from regent.django import job_of
from shop.tasks import onboard
result = onboard.enqueue(["Ada", "Ben"])
job_of(result).wait()
result.refresh()
print(*result.return_value, sep="; ")
"""


class ManualTest(ProjectTest):
    def append(self, name: str, *parts: str) -> None:
        with (self.directory / name).open("a") as file:
            file.writelines(
                part if django.VERSION >= (6,) else part.replace("django.tasks", "django_tasks") for part in parts
            )

    def test_from_a_new_project_to_the_first_result(self) -> None:
        setup, task, with_options, options, steps, typed, tests = re.findall("```python\n(.*?)```", MANUAL, re.DOTALL)
        migrate, work = (line.split()[1:] for line in re.findall("(?m)^python manage.py .*", MANUAL))
        self.directory = self.temporary
        self.python("-m", "django", "startproject", "site_", ".")
        self.manage("startapp", "shop")
        self.append("site_/settings.py", f"DATABASES = {self.settings['DATABASES']}\nINSTALLED_APPS += ['shop']\n")
        self.append("site_/settings.py", setup, options)
        self.append("site_/urls.py", VIEWS)
        self.append("shop/tasks.py", task, with_options, steps, typed)
        self.append("shop/tests.py", tests)
        if django.VERSION >= (6,):
            self.assertIn("Ran 1 test", self.manage("test", "--parallel"))

        self.python(*migrate)
        web = self.serve("manage.py", "runserver")
        id = web.get("/new/").text
        self.assertEqual(web.get(f"/{id}/").text, "READY")
        self.start(*work)
        self.wait_for(lambda: web.get(f"/{id}/").text == "Hello, Ada")
        [queues] = re.findall(r"Working on (.*)\.", self.log())
        own = [f"shop.tasks.{name}" for name in ("clean_up", "export", "onboard", "welcome")]
        self.assertEqual(sorted(queues.split(", ")), ["default", "invoices", "mail", *own])
        self.assertEqual(self.manage("shell", "-v0", "-c", EXPORT).strip(), "7-de.zip 50")
        self.assertEqual(self.manage("shell", "-v0", "-c", ONBOARD).strip(), "Hello, Ada; Hello, Ben")
