"""The Django app. Add "regent.django" to INSTALLED_APPS, and name "regent.django.Backend" in TASKS.

The setting REGENT_DATABASE is the alias of Regent's database, by default "default". If that leads to a pooler,
REGENT_DIRECT_DATABASE is an alias that does not. REGENT_OPTIONS holds further arguments of Regent.embed, such as
pool_size and push_middleware.
"""

from ._client import regent

# A project that has only Regent's own tasks needs neither Django 6 nor the backport of django.tasks.
lazy from ._backend import Backend
lazy from ._extensions import (
    aspawn,
    aspawn_many,
    enqueue_many,
    find_job,
    job_of,
    jobs_of,
    options,
    set_schedule,
    spawn,
    spawn_many,
)

__all__ = [
    "Backend",
    "aspawn",
    "aspawn_many",
    "enqueue_many",
    "find_job",
    "job_of",
    "jobs_of",
    "options",
    "regent",
    "set_schedule",
    "spawn",
    "spawn_many",
]
