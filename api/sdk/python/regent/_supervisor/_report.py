"""Keeps a worker in the server's list and its definitions active, and shows an orchestrator that it is alive."""

import contextlib
import logging
import math
import os
import time
import uuid
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

import httpx

from .._core._exchange import Exchange, Request, members
from .._core._http import transient
from .._core._types import RegentError
from .._worker._base import STOP_TIME
from .._worker._options import default_name
from .._worker._worker import Worker

_REPORT_INTERVAL = 15  # the server lists a worker for four times as long
CHANGE_INTERVAL = 2  # how soon it reports again if it has become full or free
_REPORT_TIMEOUT = 15
_ALIVE_INTERVAL = 5

_log = logging.getLogger("regent")


class Reporter:
    """The reports of one run of a worker. A failure stops nothing."""

    def __init__(self, definitions: Mapping[str, dict[str, Any]], schedules: list[tuple[str, str]]):
        self.definitions = definitions  # by queue
        self._schedules = [{"queue": queue, "name": name} for queue, name in schedules]
        self._path = f"/api/v1/workers/{uuid.uuid4()}"
        self._name = default_name()
        self._logged: list[str] = []
        self._alive_file = os.environ.get("REGENT_WORKER_ALIVE_FILE")
        self._alive_due = 0.0
        self._due = -math.inf
        self._reasons: list[str | None] = []  # why each task could start no job at the latest report

    def report(self, loops: Sequence[Worker]) -> Exchange[None]:
        """Report the loops of the tasks if that is due, and log new warnings. Call it every CHANGE_INTERVAL."""
        reasons = [loop.dispatcher.waits_for() for loop in loops]
        if reasons == self._reasons and time.monotonic() + CHANGE_INTERVAL < self._due:
            return
        self._reasons, self._due = reasons, time.monotonic() + _REPORT_INTERVAL
        tasks = [
            members(
                queue=loop.options.queue,
                definition=self.definitions[loop.options.queue],
                running=len(loop.dispatcher.running),
                waitsFor=reason,
            )
            for loop, reason in zip(loops, reasons, strict=True)
        ]
        body = {"name": self._name, "tasks": tasks, "schedules": self._schedules}
        try:
            response = yield Request(self._path, body, method="PUT", timeout=_REPORT_TIMEOUT)
            warnings = response["warnings"]
        except RegentError as error:
            if transient(error) or error.status >= 500:
                return
            warnings = [f"it cannot report itself: {error}"]
        except httpx.HTTPError, ValueError:
            return
        for warning in warnings:
            if warning not in self._logged:
                _log.warning("regent: worker has a warning: %s", warning)
        self._logged = warnings

    def remove(self) -> Exchange[None]:
        """Leave the list. The client may have been closed, if the worker did not wait for this."""
        with contextlib.suppress(RegentError, httpx.HTTPError, ValueError, RuntimeError):
            yield Request(self._path, method="DELETE", timeout=STOP_TIME)

    def show_alive(self) -> None:
        """Write the file if it is due. The server is not asked, because restarting workers would not end an outage."""
        if self._alive_file and time.monotonic() >= self._alive_due:
            self._alive_due = time.monotonic() + _ALIVE_INTERVAL
            try:
                Path(self._alive_file).touch()
            except OSError as error:
                _log.warning("regent: cannot write REGENT_WORKER_ALIVE_FILE: %r", error)
