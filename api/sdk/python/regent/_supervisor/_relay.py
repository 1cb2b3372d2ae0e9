"""A program that repeats the signals of a command's process group in the groups of its worker processes.

No process can handle SIGKILL or SIGSTOP, but its parent learns of them. The program therefore has two processes: the
listener stays in the command's group, and its parent leaves that group and sends the signals.

Each line of the standard input lists the current worker processes. Only the standard library can be imported.
"""

import contextlib
import os
import signal
import sys
import threading
import time

# The command stops its workers with a message. A group gets these signals only after its worker process has ended, so
# that they do not end the subprocesses of jobs during the grace period.
_DEFERRED = {signal.SIGINT, signal.SIGTERM}
_HANDLED = _DEFERRED | {signal.SIGHUP, signal.SIGQUIT, signal.SIGUSR1, signal.SIGUSR2, signal.SIGALRM, signal.SIGWINCH}


class _Groups:
    def __init__(self) -> None:
        self._leaders: set[int] = set()
        self._deferred = 0

    def send(self, number: int, _: object = None) -> None:
        if number in _DEFERRED:
            self._deferred = number
        else:
            _signal_groups(self._leaders, number)

    def track(self, listener_pipe: int) -> None:
        """End the listener when the command and all its worker processes have ended."""
        with open(sys.stdin.fileno(), closefd=False) as lines:  # Python cannot exit while a thread reads sys.stdin
            for line in lines:
                self._update(set(map(int, line.split())))
        while self._leaders:  # the command was killed, and they finish their jobs
            time.sleep(0.2)
            self._update(set(filter(_exists, self._leaders)))
        os.close(listener_pipe)

    def _update(self, leaders: set[int]) -> None:
        ended, self._leaders = self._leaders - leaders, leaders
        if self._deferred:
            _signal_groups(ended, self._deferred)


def main() -> None:
    signal.pthread_sigmask(signal.SIG_BLOCK, _HANDLED)
    signal.signal(signal.SIGCHLD, signal.SIG_DFL)  # waitpid would fail if the command ignores it
    if os.fork():  # scripts take all children of the command for worker processes
        return
    reader, writer = os.pipe()
    sender = os.getpid()
    if listener := os.fork():
        _send_signals(listener, writer)
    else:
        os.close(writer)
        _listen(sender, reader)


def _listen(sender: int, pipe: int) -> None:
    for number in _HANDLED:
        signal.signal(number, lambda received, _: os.kill(sender, received))
    signal.pthread_sigmask(signal.SIG_UNBLOCK, _HANDLED)
    os.read(pipe, 1)


def _send_signals(listener: int, pipe: int) -> None:
    os.setsid()
    groups = _Groups()
    threading.Thread(target=groups.track, args=(pipe,), daemon=True).start()
    for number in _HANDLED:
        signal.signal(number, groups.send)
    signal.pthread_sigmask(signal.SIG_UNBLOCK, _HANDLED)
    while not os.WIFEXITED(status := os.waitpid(listener, os.WUNTRACED | os.WCONTINUED)[1]):
        if os.WIFSIGNALED(status):
            groups.send(os.WTERMSIG(status))
            return
        groups.send(signal.SIGCONT if os.WIFCONTINUED(status) else os.WSTOPSIG(status))


def _signal_groups(leaders: set[int], number: int) -> None:
    for leader in leaders:
        with contextlib.suppress(OSError):  # the group is empty, or its leader is still in the command's
            os.killpg(leader, number)


def _exists(pid: int) -> bool:
    try:
        os.kill(pid, 0)
    except OSError:
        return False
    return True
