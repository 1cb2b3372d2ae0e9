"""Queries that include the jobs of django.tasks, whose payloads name their task and have args and kwargs."""

from collections.abc import Mapping
from typing import Any

from .._tasks._enqueue import check_key
from .._tasks._filter import JobFilter, Signature
from .._tasks._function import is_callable
from .._tasks._listed_job import ListedJob
from .._tasks._query import Row, signature_of
from .._tasks._task import BaseTask
from . import _result_ids
from ._calls import declared
from ._client import DjangoScope, regent
from ._queue_task import QueueTask, parameters_of


class TaskScope(DjangoScope):
    def __init__(self, tasks: Mapping[str, BaseTask[Any, Any]], queue: str | None = None, path: str | None = None):
        """path is that of the only task of django.tasks to include, which has its jobs in queue."""
        super().__init__(regent, tasks, queue)
        self.task = path

    def request(self, filter: JobFilter) -> Row:
        request = super().request(filter)
        key = check_key("key", filter["key"]) if "partition" in request else ""
        if key and (stored := _result_ids.short_partition(key)) != key:
            keyed = [t.name for t in self.tasks.values() if isinstance(t, QueueTask) and t._settings._key_option]
            if self.task:
                request["partition"] = stored
            elif keyed:
                raise ValueError(f"task {min(keyed)!r} stores this key as a hash, so query each task, as with jobs_of")
        return request

    def signatures(self) -> dict[str, Signature]:
        found = {name: signature_of(task) for name, task in self.tasks.items() if not isinstance(task, QueueTask)}
        # A task that is a generator has no signature, and must not fail a query of the others.
        for path in [self.task] if self.task else [path for path, task in declared.items() if is_callable(task.func)]:
            parameters = parameters_of(declared[path], getattr(self.tasks.get(path), "_supplied", None))
            found[path] = Signature(parameters, parameters.positional, is_django=True)
        return found

    def listed(self, row: Row) -> ListedJob[Any, Any]:
        job = super().listed(row)
        if isinstance(self.tasks.get(row["queue"]), QueueTask):
            job.id = _result_ids.result_id(row["queue"], job.key, job.id)
            job.payload = None if job.payload_error else job.arguments
            if record := job.output:
                job.output, job.output_error = record.return_value, record.output_error
        return job
