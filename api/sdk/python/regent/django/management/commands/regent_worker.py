"""manage.py regent_worker."""

import contextlib
from argparse import ArgumentParser
from typing import Any

from django.core.exceptions import ImproperlyConfigured
from django.core.management import BaseCommand, CommandError
from django.db import connections

from ...._registry import add_all
from ...._supervisor import _processes
from ...._worker._lifetime import Lifetime
from ..._client import regent
from ..._discovery import discover


class Command(BaseCommand):
    help = "Runs tasks until SIGINT or SIGTERM, and then lets the running ones finish."

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("queues", nargs="*", metavar="queue", help="a queue to work on; by default all")
        concurrency = "how many tasks of each queue run at once; a task with options counts as another queue"
        parser.add_argument("--concurrency", type=int, help=concurrency)
        parser.add_argument("--grace", type=float, help="how many seconds running tasks get to finish; by default 20")
        _processes.add_arguments(parser)

    def handle(self, *_: object, queues: list[str], **arguments: Any) -> None:
        worker = regent.worker()
        options: Any = {name: arguments[name] for name in ("concurrency", "grace") if arguments[name] is not None}
        try:
            tasks = discover(queues)
            add_all(worker, {task.name: task for task in tasks}, options)
        except (ImproperlyConfigured, ValueError) as error:
            raise CommandError(error) from error
        worker._lifetime = Lifetime.inherit(arguments["max_jobs"])
        if not worker._lifetime and (arguments["processes"] or arguments["max_jobs"] or arguments["start_timeout"]):
            return self._run_processes(arguments["processes"] or 1, arguments["start_timeout"])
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
            with _processes.as_child(worker._lifetime) if worker._lifetime else contextlib.nullcontext():
                worker.run(max_running=arguments["max_running"])
        finally:
            regent._transport.stop_server()

    def _run_processes(self, count: int, start_timeout: int | None) -> None:
        if not self._called_from_command_line:  # each child would run the caller's whole program
            raise CommandError("--processes and --max-jobs work only on the command line, not with call_command")
        connections.close_all()
        if status := _processes.Parent(count, start_timeout).run():
            raise SystemExit(status)
