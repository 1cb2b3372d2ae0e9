"""manage.py regent_worker."""

from argparse import ArgumentParser
from typing import Any

from django.core.exceptions import ImproperlyConfigured
from django.core.management import BaseCommand, CommandError
from django.db import connections

from ..._client import regent
from ..._discovery import discover


class Command(BaseCommand):
    help = "Runs tasks until SIGINT or SIGTERM, and then lets the running ones finish."

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("queues", nargs="*", metavar="queue", help="a queue to work on; by default all")
        parser.add_argument("--concurrency", type=int, help="how many tasks of each queue run at once")
        parser.add_argument("--grace", type=float, help="how many seconds running tasks get to finish; by default 20")

    def handle(self, *_: object, queues: list[str], **arguments: Any) -> None:
        worker = regent.worker()
        options: Any = {name: arguments[name] for name in ("concurrency", "grace") if arguments[name] is not None}
        try:
            tasks = discover(queues)
            for task in tasks:
                worker.add(task, **options)
        except (ImproperlyConfigured, ValueError) as error:
            raise CommandError(error) from error
        try:
            regent._transport.start()
        except RuntimeError as error:
            raise CommandError(f"{error}\nmanage.py migrate installs and upgrades the schema.") from None
        for connection in connections.all(initialized_only=True):  # tasks run in other threads
            if not connection.in_atomic_block:
                connection.close()
        if arguments["verbosity"] >= 1:
            self.stdout.write(f"Working on {', '.join(task.name for task in tasks)}.")
            self.stdout.flush()
        try:
            worker.run()
        finally:
            regent._transport.stop_server()
