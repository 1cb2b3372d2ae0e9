"""Gives each attempt its own scope in Sentry, if the application has imported that.

A call has a copy of the context variables, but a scope is a mutable object, which all copies would share.
"""

import contextlib
import contextvars
import functools
import logging
import sys
from collections.abc import Iterator
from typing import Any

from .._core._reference import build_reference
from .._core._types import job_id
from ._lease import Popped

_log = logging.getLogger("regent")
_scope: contextvars.ContextVar[Any] = contextvars.ContextVar("regent.sentry", default=None)


@contextlib.contextmanager
def attempt_scope(queue: str, m: Popped, attempt: int) -> Iterator[None]:
    """Surround a call and the report of its failure."""
    sentry = sys.modules.get("sentry_sdk")
    if not (isolation_scope := getattr(sentry, "isolation_scope", None)):
        if sentry and (version := str(getattr(sentry, "VERSION", ""))).startswith(("0.", "1.")):
            _warn_once_of_old_version(version)
        yield
        return
    with isolation_scope() as scope:
        _scope.set(scope)
        name_task(queue)
        scope.clear_breadcrumbs()
        scope.set_new_propagation_context()
        scope.set_tag("regent.job", job_id(m["transactionId"], m.get("headers")))
        reference = build_reference(queue, m["partition"], m["transactionId"], str(m.get("offset", "")))
        scope.set_context("regent", {"queue": queue, "reference": reference, "attempt": attempt})
        yield


@functools.cache
def _warn_once_of_old_version(version: str) -> None:
    _log.warning("sentry-sdk %s is not supported, and can miss the failures of jobs: upgrade it", version)


def name_task(name: str) -> None:
    """Set the name by which Sentry shows the running attempt."""
    if scope := _scope.get():
        scope.set_tag("regent.task", name)
        scope.set_transaction_name(name, source="task")


def same_scope() -> contextlib.AbstractContextManager[object]:
    """Return to the attempt's scope in a new task, which gets a copy of it from Sentry's AsyncioIntegration."""
    scope = _scope.get()
    return sys.modules["sentry_sdk.scope"].use_isolation_scope(scope) if scope else contextlib.nullcontext()
