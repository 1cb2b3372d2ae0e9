"""Waits for a time, a signal or children. A job waits by being postponed."""

import math
from datetime import datetime, timedelta
from typing import Any, overload

from .._core._decoders import MISMATCH, decoder
from .._core._journal_errors import SignalTimeout, Suspended
from .._core._numbers import check_numbers
from .._core._types import DeadLetter
from .._operations._timers import time_text
from ._enqueue import milliseconds
from ._journal_run import Entry, Key, Run, Work, misuse, require_run

Timeout = float | timedelta | None

_SUBJECTS = {
    "sleep": "the end of sleep",
    "signal_wait": "the signal",
    "child_wait": "the children of",
    "mailbox_wait": "a value in",
}


def sleep(name: str, duration: float | timedelta | datetime) -> None:
    """Wait for a number of seconds, or until a time with a zone. It needs a task with steps=True.

    The function is left with Suspended, and the job holds no worker meanwhile. Afterward the function runs again from
    the top, and this call returns. The end is fixed when the job first gets here. A job can use a name only once.
    """
    run = require_run("sleep")
    run.require_free_loop("await asleep")
    with run.call("sleep", name) as key:
        run.drive(_sleep(run, key, duration))


async def asleep(name: str, duration: float | timedelta | datetime) -> None:
    """Do the same as sleep in an async function."""
    run = require_run("asleep")
    async with run.call_async("sleep", name) as key:
        await run.drive_async(_sleep(run, key, duration))


def _sleep(run: Run, key: Key, duration: float | timedelta | datetime) -> Work[Entry]:
    with misuse(run, f"sleep {key.name!r}"):
        if isinstance(duration, datetime):
            return _wait(run, key, {"until": time_text("duration", duration)})
        return _wait(run, key, {"timeoutMs": _milliseconds("duration", duration)})


@overload
def wait_for_signal[T](name: str, value_type: type[T], *, timeout: Timeout = None) -> T: ...
@overload
def wait_for_signal(name: str, value_type: Any = Any, *, timeout: Timeout = None) -> Any: ...
def wait_for_signal(name: str, value_type: Any = Any, *, timeout: Timeout = None) -> Any:
    """Return the value of the job's signal with this name, and wait for it as sleep does if it has not been sent.

    Raises:
        SignalTimeout: It has not arrived within timeout seconds. The function can then wait for it again.
        DeadLetter: The value cannot be decoded as value_type, and no newer worker has taken the job during rollout.
    """
    run = require_run("wait_for_signal")
    run.require_free_loop("await await_for_signal")
    with run.call("signal_wait", name) as key:
        return run.drive(receive_value(run, key, value_type, timeout))


@overload
async def await_for_signal[T](name: str, value_type: type[T], *, timeout: Timeout = None) -> T: ...
@overload
async def await_for_signal(name: str, value_type: Any = Any, *, timeout: Timeout = None) -> Any: ...
async def await_for_signal(name: str, value_type: Any = Any, *, timeout: Timeout = None) -> Any:
    """Do the same as wait_for_signal in an async function."""
    run = require_run("await_for_signal")
    async with run.call_async("signal_wait", name) as key:
        return await run.drive_async(receive_value(run, key, value_type, timeout))


def receive_value(run: Run, key: Key, value_type: Any, timeout: Timeout) -> Work[Any]:
    """Return the value of a wait for a signal or for the mailbox."""
    subject = f"the signal {key.name!r}" if key.kind == "signal_wait" else f"the mailbox entry for {key.name!r}"
    with misuse(run, f"value_type of {subject}"):
        decode = decoder(value_type)
    entry = yield from wait_with_timeout(run, key, timeout)
    if entry["state"] == "timed_out":
        raise run.failure(key, SignalTimeout(f"{subject} has not arrived in time", key.name))
    try:
        return decode(entry.get("value"))
    except MISMATCH as error:
        mismatch = DeadLetter(f"the value of {subject} does not match its type: {error}")
        yield from run.leave_to_newer_worker(mismatch)
        raise run.failure(key, mismatch) from error  # the sender is responsible, so the function may go on


def wait_with_timeout(run: Run, key: Key, timeout: Timeout) -> Work[Entry]:
    with misuse(run, f"the wait for {key.name!r}"):
        is_unlimited = timeout is None or timeout == math.inf
        return _wait(run, key, {} if is_unlimited else {"timeoutMs": _milliseconds("timeout", timeout)})


def _wait(run: Run, key: Key, limit: dict[str, Any]) -> Work[Entry]:
    """Return the entry of a wait that has ended, or suspend the run."""
    if entry := (yield from run.entry(key)):
        return entry
    yield from run.finish_spawns()
    return (yield from run.in_turn(_ask(run, key, limit)))


def _ask(run: Run, key: Key, limit: dict[str, Any]) -> Work[Entry]:
    response = yield from run.post("await", **key._asdict(), **limit, call=run.position(key))
    if response["entry"]["state"] == "waiting":
        run.check()
        reason = Suspended(f"the job waits for {_SUBJECTS[key.kind]} {key.name!r}")
        run.stop(reason, response.get("postponeMs", 0) / 1000)
    return dict(response["entry"])


def _milliseconds(name: str, duration: object) -> int:
    seconds: Any = duration.total_seconds() if isinstance(duration, timedelta) else duration
    if seconds is None or isinstance(seconds, bool):
        raise TypeError(f"{name} must be a number, not {seconds}")
    check_numbers(unlimited=False, **{name: seconds})
    return max(milliseconds(seconds), 0)
