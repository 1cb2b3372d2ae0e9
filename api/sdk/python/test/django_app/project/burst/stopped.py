"""A task without retries, whose worker and subprocess get the same signal."""

import os
import subprocess
from typing import Any

from django.dispatch import receiver
from django.tasks import task
from django.tasks.signals import task_finished

from .tasks import record


@task(takes_context=True)
def convert(context: Any) -> None:
    subprocess.run(["sh", "-c", f"kill {os.getpid()}; sleep 1; kill $$"], check=context.attempt == 1)


@receiver(task_finished)
def note_status(task_result: Any, **_: object) -> None:
    record(task_result.status.name)
