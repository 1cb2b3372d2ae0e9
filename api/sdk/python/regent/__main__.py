"""python -m regent, which runs a client's tasks or a worker in several processes."""

import argparse
import asyncio
import functools
import importlib
import sys
from typing import Any

from ._registry import AsyncWorker, Worker, add_all
from ._supervisor import _processes
from ._worker._lifetime import Lifetime


def main() -> int:
    description = "Runs tasks until SIGINT or SIGTERM, and then lets the running ones finish."
    parser = argparse.ArgumentParser("python -m regent", description=description)
    parser.add_argument("target", metavar="module:name", help="a client with tasks, or a worker")
    parser.add_argument("--concurrency", type=_processes.positive, help="how many jobs of each task run at once")
    parser.add_argument("--grace", type=float, help="how many seconds a handler gets after a stop or its timeout")
    _processes.add_arguments(parser)
    arguments = parser.parse_args()
    if not all(arguments.target.partition(":")):
        parser.error(f"the target must be a module and a name, such as app.tasks:regent, not {arguments.target!r}")
    if not (lifetime := Lifetime.inherit(arguments.max_jobs)):
        return _processes.Parent(arguments.processes or 1, arguments.start_timeout).run()
    with _processes.as_child(lifetime):
        worker = _worker(arguments)
        worker._lifetime = lifetime
        if isinstance(worker, AsyncWorker):
            asyncio.run(worker.run(max_running=arguments.max_running))
        else:
            worker.run(max_running=arguments.max_running)
    return 0


def _worker(arguments: argparse.Namespace) -> Worker | AsyncWorker:
    module, _, path = arguments.target.partition(":")
    target: Any = functools.reduce(lambda at, name: getattr(at, name), path.split("."), importlib.import_module(module))
    options: Any = {name: value for name in ("concurrency", "grace") if (value := getattr(arguments, name)) is not None}
    if isinstance(target, Worker | AsyncWorker):
        if options:
            sys.exit(f"--{min(options)} needs a client; for a worker, set it where the handlers are registered")
        return target
    if not isinstance(worker := getattr(target, "worker", object)(), Worker | AsyncWorker):
        sys.exit(f"{arguments.target} must be a client or a worker, not {type(target).__name__}")
    add_all(worker, target._tasks, options)
    return worker


if __name__ == "__main__":
    sys.exit(main())
