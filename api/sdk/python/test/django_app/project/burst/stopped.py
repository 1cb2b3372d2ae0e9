"""A task without retries, whose worker and subprocess get the same signal."""

import os
import signal
import subprocess
import time
from typing import Any

from django.db import connection
from django.dispatch import receiver
from django.tasks import task
from django.tasks.signals import task_finished

from .tasks import record


@task(takes_context=True)
def convert(context: Any) -> None:
    os.kill(os.getpid(), signal.SIGTERM)
    with connection.cursor() as cursor:
        while cursor.rowcount < 1:
            time.sleep(0.05)
            cursor.execute("SELECT FROM queen.log_open_messages WHERE stopping_lease_id = lease_id")
    subprocess.run(["sh", "-c", "kill $$"], check=context.attempt == 1)


@receiver(task_finished)
def note_status(task_result: Any, **_: object) -> None:
    record(task_result.status.name)
