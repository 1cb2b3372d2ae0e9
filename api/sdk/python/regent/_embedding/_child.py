"""Runs "regent serve --child", and starts it again if it ends.

The server reads its settings as a line of JSON, and prints one with its socket or an error. With the setting renews,
it asks for a new connection string with an empty line. It stops at any input but the answer to that, at the end of its
input, or when this process is gone.
"""

import contextlib
import json
import logging
import os
import subprocess
import threading
import time
from collections.abc import Callable
from typing import IO, Any, cast

from ._program import ADVICE

_FIRST_DELAY = 0.1
_MAX_DELAY = 10  # of a restart; a server that has run for as long is restarted after the first delay again
_STOP_TIMEOUT = 20

_log = logging.getLogger("regent")

# A fork during the creation of a process would inherit a pipe whose end subprocess waits for.
_spawning = threading.RLock()
_generation = 0


def _enter_fork() -> None:
    global _spawning, _generation
    _spawning, _generation = threading.RLock(), _generation + 1


if hasattr(os, "register_at_fork"):
    os.register_at_fork(
        before=lambda: _spawning.acquire(), after_in_parent=lambda: _spawning.release(), after_in_child=_enter_fork
    )


def this_process() -> tuple[int, int]:
    """Identify the process. It may have the id of a dead ancestor, and some servers fork without Python's hooks."""
    return os.getpid(), _generation


class Child:
    """The server of one process. It is starting while it has neither a socket nor a failure."""

    socket: str | None = None
    failure: str | None = None
    """Why the latest start has failed."""
    failed_starts = 0
    restarts = True
    """Whether a failed start is repeated by itself. If not, it waits for demand, until one has succeeded."""

    def __init__(self, program: str, settings: Callable[[], dict[str, Any]], environment: dict[str, str]):
        """settings is called for each start, and whenever the server asks."""
        self._program, self._environment, self._pid = program, environment, os.getpid()
        self._settings = settings
        self._process: subprocess.Popen[bytes] | None = None
        self._stopping = threading.Event()
        self._demanded = threading.Event()
        self._thread = threading.Thread(target=self._supervise, name="regent", daemon=True)

    def start(self) -> None:
        self._thread.start()

    def demand(self) -> int:
        """Have a failed start repeated, and return the number of those that have failed before."""
        failed = self.failed_starts
        if not self.restarts:
            self._demanded.set()
        return failed

    def request_stop(self) -> None:
        """Make the server stop, without waiting for it."""
        self._stopping.set()
        self._demanded.set()
        with _spawning:
            self._send(b"\n")  # closing the pipe would not be enough, because forks inherit it

    def stop(self) -> None:
        """Return when the server has ended."""
        self.request_stop()
        self._thread.join(_STOP_TIMEOUT)
        if self._thread.is_alive() and self._process:
            self._process.kill()
            self._thread.join(_STOP_TIMEOUT)  # it may be in the application's function

    def _supervise(self) -> None:
        delay = _FIRST_DELAY
        while True:
            began = time.monotonic()
            reason = self._run()
            if not self.restarts and self._await_demand():
                continue
            if time.monotonic() - began > _MAX_DELAY:
                delay = _FIRST_DELAY
            # The delay comes first, so that a failed first start, which stops the server, is not also logged.
            if self._stopping.wait(delay) or self._inherited():
                break
            _log.warning("regent: restarting the server: %s", reason)
            delay = min(2 * delay, _MAX_DELAY)
        self.failure = self.failure or "the client is closed"
        self.restarts = True  # so that requests see the failure

    def _await_demand(self) -> bool:
        """Report a failed start to the requests that wait, and return whether another has come before a stop."""
        self._demanded.clear()
        self.failed_starts += 1
        if not self._stopping.is_set():
            self._demanded.wait()
        return not (self._stopping.is_set() or self._inherited())

    def _inherited(self) -> bool:
        """Under gevent, this thread is a greenlet, which continues in a fork."""
        return os.getpid() != self._pid

    def _run(self) -> str:
        """Run one process until it ends, and return the reason."""
        try:
            settings = self._settings() | {"parent": self._pid}
        except Exception as error:
            self.failure = f"the function for its connection string has failed: {error!r}"
            return self.failure
        try:
            with _spawning:
                if self._stopping.is_set():
                    return ""
                # In a session of its own, it does not receive the signals of the terminal.
                process = self._process = subprocess.Popen(
                    [self._program, "serve", "--child"],
                    stdin=subprocess.PIPE,
                    stdout=subprocess.PIPE,
                    bufsize=0,
                    env=self._environment,
                    start_new_session=True,
                )
                self._send(json.dumps(settings).encode() + b"\n")
        except OSError as error:
            self.failure = f"cannot run {self._program!r} ({error.strerror}): {ADVICE}"
            return self.failure
        with process:
            report = _parse(self._next_line(process))
            if socket := report.get("socket"):
                self.socket, self.failure, self.restarts = socket, None, True
                while settings.get("renews") and self._next_line(process):
                    pass
            else:
                self._send(b"\n")
            status = process.wait()
        ended = f"{self._program} ended with {f'signal {-status}' if status < 0 else f'status {status}'}"
        if not socket:
            self.failure = report.get("error") or f"{ended} before it was ready; see the standard error stream"
            return self.failure
        self.socket = None
        if not self._inherited():  # a server that was killed has left these
            with contextlib.suppress(OSError):
                os.remove(socket)
                os.rmdir(os.path.dirname(socket))
        return ended

    def _next_line(self, process: subprocess.Popen[bytes]) -> bytes:
        """Answer requests for credentials until the server prints something else, or ends."""
        while (line := cast(IO[bytes], process.stdout).readline()) == b"\n":
            try:
                answer = {"dsn": self._settings()["dsn"]}
            except Exception as error:
                _log.warning("regent: the function for the connection string has failed: %r", error)
                answer = {}
            self._send(json.dumps(answer).encode() + b"\n")
            if self._inherited():
                return b""
        return line

    def _send(self, data: bytes) -> None:
        if self._process:
            with contextlib.suppress(OSError, ValueError):  # it has ended
                cast(IO[bytes], self._process.stdin).write(data)


def _parse(line: bytes) -> dict[str, str]:
    try:
        return dict(json.loads(line))
    except ValueError, TypeError:
        return {}
