"""Runs the current command again in several child processes, and replaces those that end.

The children are not forks, so they share no thread, lock or connection with the parent. _lifetime is their side.
"""

import argparse
import contextlib
import logging
import math
import os
import socket
import subprocess
import sys
import time
from collections.abc import Iterator

from .._worker._abandon import HandlersAbandoned
from .._worker._lifetime import ALIVE, CHANNEL, DONE, FORCE, RETIRING, STARTING, STOP, WORKING, Channel, Lifetime
from .._worker._subprocesses import kill_group
from ._job_control import Relay, share_terminal
from ._signals import Signals, exit_soon
from ._supervisor import StopForced

_POLL_INTERVAL = 0.05
_FIRST_DELAY = 0.1
_MAX_DELAY = 10  # of a replacement; after a process that has run for as long, the delay is the first again
_KILL_AFTER = 4  # seconds after the second signal, which is just before the parent itself must end
# Retiring processes delay their replacements once there are twice as many processes as wanted. Their jobs may be
# waiting for others, so one is started anyway when none has taken jobs for this long.
_MAX_PAUSE = 60
# Processes that only wait for their threads have a higher limit, of this many for each wanted one.
_MAX_PROCESSES_FACTOR = 10
# The seconds in which a process must load the application: at first, and at least once another has done so.
# From then on the limit is four times the slowest start, and it doubles whenever a process exceeds it.
_FIRST_START_TIMEOUT, _MIN_START_TIMEOUT = 60, 15

_log = logging.getLogger("regent")


def add_arguments(parser: argparse.ArgumentParser) -> None:
    """Add the options that the worker commands with and without Django share."""
    for name, text in (
        ("--max-running", "how many jobs of all tasks run at once in each process; by default 20"),
        ("--processes", "run this many worker processes, and replace one that dies or has a handler that does not end"),
        ("--max-jobs", "replace a process after this many jobs"),
        ("--start-timeout", "replace a process that has not loaded the application after this many seconds"),
    ):
        parser.add_argument(name, type=positive, help=text)


def positive(text: str) -> int:
    if not text.isdecimal() or int(text) < 1:
        raise argparse.ArgumentTypeError(f"must be a whole number of at least 1, not {text!r}")
    return int(text)


@contextlib.contextmanager
def as_child(lifetime: Lifetime) -> Iterator[None]:
    """Surround the work of a child. After a clean end, its threads and exit functions get twice the lease time."""
    has_handlers = False
    try:
        yield
    except HandlersAbandoned, StopForced:
        has_handlers = True
        raise SystemExit(1) from None  # the reason has been logged
    finally:
        lifetime.end(has_handlers)
        exit_soon(at_least=0 if has_handlers else lifetime.max_silence)


class _Process:
    load_time: float | None = None  # the seconds until its first message
    is_killed = False  # because it was blocked
    is_done = False  # its worker has ended
    is_ready = False  # its worker has started
    is_retiring = False

    def __init__(self, start_timeout: float):
        ours, theirs = socket.socketpair()
        with theirs:
            self.process = subprocess.Popen(
                [sys.executable, *sys.orig_argv[1:]],
                env=os.environ | {CHANNEL: str(theirs.fileno())},
                pass_fds=[theirs.fileno()],
                stdin=subprocess.DEVNULL,
            )
        self.channel, self.began = Channel(ours), time.monotonic()
        # Polls are counted instead of seconds, so that a suspension of all processes is not taken for a hang.
        self.start_timeout, self._polls_left = start_timeout, start_timeout / _POLL_INTERVAL

    def has_ended(self) -> bool:
        """Read its messages, and kill it if a handler keeps the whole interpreter or event loop from running."""
        share_terminal(self.process)
        ended = self.process.poll() is not None
        self._polls_left -= 1
        for line in self.channel.receive():
            self.is_retiring |= line == RETIRING
            self.is_done |= line == DONE
            self.is_ready |= line == WORKING
            self.load_time = self.load_time or time.monotonic() - self.began
            if line == STARTING:
                self._polls_left = max(self.start_timeout, _MIN_START_TIMEOUT) / _POLL_INTERVAL
            elif line == DONE:  # its own time limit comes first, and logs the right reason
                self._polls_left += _KILL_AFTER / _POLL_INTERVAL
            elif line.startswith(ALIVE):
                self.is_ready, self._polls_left = True, int(line.removeprefix(ALIVE)) / _POLL_INTERVAL
        if self._polls_left < 0 and not ended:
            late = f"has not started its worker in {self.start_timeout:.0f} s; see --start-timeout"
            reason = "has been blocked for twice the lease time" if self.is_ready else late
            _log.error("regent: killing process %d, which %s", self.process.pid, reason)
            self._polls_left, self.is_killed = math.inf, True
            self.process.kill()
        if ended and self.process.returncode:  # its unfinished jobs will run again
            kill_group(self.process.pid)
        return ended


class Parent:
    """Keeps count processes at work."""

    _relay: Relay | None = None

    def __init__(self, count: int, start_timeout: int | None = None):
        self._count, self._start_timeout, self._signals = count, start_timeout, Signals()
        self._learned_timeout = 0.0  # it grows until the slowest start fits
        self._processes: list[_Process] = []
        self._has_worked = False
        self._status = 0
        self._delay, self._next_start, self._last_active = _FIRST_DELAY, 0.0, time.monotonic()

    def run(self) -> int:
        """Return the exit status after SIGINT or SIGTERM, or if the first processes cannot start their workers."""
        if sys.platform == "win32":
            raise SystemExit("worker processes do not run on Windows: use WSL, or call work in a program of your own")
        with self._signals.handle(), contextlib.closing(Relay()) as self._relay:
            while not (self._signals.first or self._status):
                self._start_missing()
                self._poll()
            if self._signals.first:
                _log.warning("regent: stopping the processes; a second signal cancels the running handlers")
            self._stop()
        return self._status

    def _start_missing(self) -> None:
        now = time.monotonic()
        # A worker can also end without retiring, by a signal or an error, and its process then waits for its threads.
        active = sum(not (each.is_retiring or (each.is_ready and each.is_done)) for each in self._processes)
        if active:
            self._last_active = now
        working = sum(not process.is_done for process in self._processes)
        has_room = working < 2 * self._count and len(self._processes) < _MAX_PROCESSES_FACTOR * self._count
        if active < self._count and (has_room or now - self._last_active >= _MAX_PAUSE) and now >= self._next_start:
            try:
                self._processes.append(_Process(self._start_timeout or self._learned_timeout or _FIRST_START_TIMEOUT))
            except OSError as error:  # such as a lack of memory
                self._failed(f"a worker process cannot be started: {error}")
            self._update_relay()

    def _update_relay(self) -> None:
        if self._relay:
            self._relay.update(child.process.pid for child in self._processes)

    def _poll(self, stopping: bool = False) -> None:
        time.sleep(_POLL_INTERVAL)
        self._reap_orphans()
        for child in list(self._processes):
            ended = child.has_ended()
            self._has_worked |= child.is_ready
            if child.load_time:
                self._learned_timeout = max(self._learned_timeout, _MIN_START_TIMEOUT, 4 * child.load_time)
            if not ended:
                continue
            self._processes.remove(child)
            self._update_relay()
            child.channel.socket.close()
            status = child.process.returncode
            if stopping or self._signals.first:  # a signal ends a child that is still starting
                self._status = self._status or int(status != 0 and child.is_ready)
            elif child.is_killed and not child.is_ready:
                self._learned_timeout = 2 * child.start_timeout
            elif not child.is_retiring:
                if time.monotonic() - child.began > _MAX_DELAY and child.is_ready:
                    self._delay = _FIRST_DELAY
                how = f"signal {-status}" if status < 0 else f"status {status}"
                self._failed(f"process {child.process.pid} has ended with {how}")

    def _reap_orphans(self) -> None:
        """As the first process of a container, this one inherits the subprocesses of its children."""
        with contextlib.suppress(ChildProcessError):
            while os.getpid() == 1 and (ended := os.waitid(os.P_ALL, 0, os.WEXITED | os.WNOHANG | os.WNOWAIT)):
                if any(child.process.pid == ended.si_pid for child in self._processes):
                    break
                os.waitpid(ended.si_pid, 0)

    def _failed(self, reason: str) -> None:
        if self._has_worked:
            _log.error("regent: %s; starting another", reason)
            self._next_start, self._delay = time.monotonic() + self._delay, min(2 * self._delay, _MAX_DELAY)
        else:
            _log.error("regent: %s before any worker had started", reason)
            self._status = 1

    def _stop(self) -> None:
        """A message stops the children, because a signal that they have also received would count as a second one."""
        for child in self._processes:
            child.channel.send(STOP)
            if not child.load_time:  # it does not read messages yet
                child.process.terminate()
        while self._processes:
            if second := self._signals.second:
                self._status = 1
                for child in self._processes:
                    child.channel.send(FORCE)
                    if time.monotonic() > second + _KILL_AFTER:
                        child.process.kill()
            self._poll(stopping=True)
