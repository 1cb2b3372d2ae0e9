"""The jobs of a worker share the requests that open journals and record steps.

The Go client's task_journal_calls.go has the rules.
"""

import copy
import functools
from typing import Any, NamedTuple

import httpx

from .._core import _http
from .._core._encoding import encode_json
from .._core._exchange import Request
from .._core._types import RegentError
from .._operations._collector import MAX_SHARED_SIZE, SHARED_BYTES, Limits, Outcome, PerProcess
from .._worker._base import WorkerBase

_ACTIONS = {f"/api/v1/journal/{action}": action for action in ("open", "record")}
_MAX_CALLS = 64  # the server's limit for a request

_collectors = PerProcess(Limits(at_once=0, size=_MAX_CALLS, bytes=SHARED_BYTES, linger=0.002))


class Call(NamedTuple):
    """An element of a request's calls. Its response is the member of its result that action names."""

    action: str
    text: bytes

    def attempt(self, worker: WorkerBase, number: int) -> Any:
        """Make one attempt in a handler's thread, and return the response."""
        outcome, send = None, functools.partial(_send, worker)
        if self._may_share(worker, number):
            outcome = _collectors.get().push(worker, self.text, send, len(worker.running_calls))
        if _must_be_alone(outcome):
            [outcome] = send([self.text])
        return self._response(outcome)

    async def attempt_async(self, worker: WorkerBase, number: int) -> Any:
        """Do the same as attempt in the worker's event loop."""
        outcome, send = None, functools.partial(_send_async, worker)
        if self._may_share(worker, number):
            to, expected = (worker, worker.loop), len(worker.running_calls)
            outcome = await _collectors.get().push_async(to, self.text, send, expected, worker.context)
        if _must_be_alone(outcome):
            [outcome] = await send([self.text])
        return self._response(outcome)

    def _may_share(self, worker: WorkerBase, number: int) -> bool:
        return number == 1 and len(self.text) <= MAX_SHARED_SIZE and len(worker.running_calls) > 1

    def _response(self, outcome: Outcome) -> Any:
        if isinstance(outcome, Exception):
            raise outcome
        if isinstance(outcome, dict) and isinstance(response := outcome.get(self.action), dict):
            return response
        raise httpx.RemoteProtocolError(_http.missing_results(1, "calls"))


def as_call(request: Request) -> Call | None:
    """Return None for a request to the journal that has a route of its own."""
    action = _ACTIONS.get(request.path)
    return Call(action, encode_json({action: request.body})) if action else None


def _must_be_alone(outcome: Outcome) -> bool:
    return outcome is None or (isinstance(outcome, dict) and "alone" in outcome)


def _send(worker: WorkerBase, calls: list[bytes]) -> list[Outcome]:
    try:
        return _results(worker.request_blocking(**_arguments(calls)), len(calls))
    except Exception as error:
        return _after_error(error, len(calls))


async def _send_async(worker: WorkerBase, calls: list[bytes]) -> list[Outcome]:
    try:
        return _results(await worker.request(**_arguments(calls)), len(calls))
    except Exception as error:
        return _after_error(error, len(calls))


def _arguments(calls: list[bytes]) -> dict[str, Any]:
    return {"method": "POST", "path": "/api/v1/journal/batch", "json": b'{"calls":[%b]}' % b",".join(calls)}


def _results(response: httpx.Response, count: int) -> list[Outcome]:
    return list(_http.results(response, count, "calls", "results"))


def _after_error(error: Exception, count: int) -> list[Outcome]:
    if count == 1:
        return [error]
    is_transient = isinstance(error, RegentError | httpx.TransportError) and _http.transient(error)
    return [copy.copy(error) if is_transient else None for _ in range(count)]  # each caller needs its own traceback
