"""Runs the workers of jobs.py in a terminal, as a shell would. Needs REGENT_URL and REGENT_TOKEN."""

import contextlib
import os
import signal
import subprocess
import sys
import tempfile
import time
import unittest
import uuid
from collections.abc import Callable
from pathlib import Path
from typing import Any

from regent import Regent

PATIENCE = 120

# Leads the terminal's session, and runs its arguments in the foreground as nohup would. It outlives them, because its
# end would send SIGHUP to what they leave behind.
SHELL = """
import os, signal, subprocess, sys
def foreground():
    os.tcsetpgrp(0, os.getpid())
    signal.signal(signal.SIGHUP, signal.SIG_IGN)
    for number in signal.SIGINT, signal.SIGTSTP, signal.SIGTTIN, signal.SIGTTOU:
        signal.signal(number, signal.SIG_DFL)
report = open(os.dup(1), "w", buffering=1)
os.login_tty(0)
signal.signal(signal.SIGTTOU, signal.SIG_IGN)
command = subprocess.Popen(sys.argv[1:], process_group=0, preexec_fn=foreground)
print(command.pid, file=report)
print("exit status", command.wait(), flush=True)
signal.pause()
"""


def state(pid: int) -> str:
    letter = subprocess.run(["ps", "-o", "state=", "-p", str(pid)], capture_output=True, check=False).stdout[:1]
    return {b"": "ended", b"Z": "ended", b"T": "suspended"}.get(letter, "running")


class Work(unittest.TestCase):
    """The program calls work, and then chooses its exit status."""

    command: tuple[str, ...] = ("-m", "jobs")
    status = 7

    def start(self, *options: str) -> None:
        directory = self.enterContext(tempfile.TemporaryDirectory())
        self.events = Path(directory, "events")
        self.events.touch()
        self.queue, self.screen = f"own-{uuid.uuid4()}", ""
        self.terminal, theirs = os.openpty()
        self.addCleanup(os.close, self.terminal)
        os.set_blocking(self.terminal, False)
        shell = subprocess.Popen(
            [sys.executable, "-c", SHELL, sys.executable, *self.command, *options],
            env=os.environ | {"QUEUE": self.queue, "PYTHONPATH": os.pathsep.join(sys.path)},
            cwd=directory,
            stdin=theirs,
            stdout=subprocess.PIPE,
        )
        os.close(theirs)
        self.addCleanup(self.enterContext(shell).kill)
        assert shell.stdout
        self.group = int(shell.stdout.readline())
        self.addCleanup(self.kill)

    def kill(self) -> None:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.group, signal.SIGKILL)

    def enqueue(self, name: str, payload: object) -> Any:
        client = self.enterContext(Regent(os.environ["REGENT_URL"], token=os.environ["REGENT_TOKEN"]))
        return client.task(f"{self.queue}-{name}", retry_limit=0)(lambda payload: payload).enqueue(payload)

    def wait_for(self, expected: object, observe: Callable[[], object]) -> None:
        deadline = time.monotonic() + PATIENCE
        while (found := observe()) != expected:
            self.assertLess(time.monotonic(), deadline, f"{found} instead of {expected}\n{self.output()}")
            time.sleep(0.1)

    def output(self) -> str:
        with contextlib.suppress(BlockingIOError):
            self.screen += os.read(self.terminal, 65536).decode()
        return self.screen

    def noted(self) -> list[str]:
        return sorted(self.events.read_text().split())

    def press(self, keys: bytes) -> None:
        self.wait_for(self.group, lambda: os.tcgetpgrp(self.terminal))
        os.write(self.terminal, keys)

    def interrupt(self) -> None:
        self.press(b"\x03")
        self.wait_for(True, lambda: f"exit status {self.status}" in self.output())

    def test_a_job_kills_and_awaits_all_children(self) -> None:
        self.start()
        self.assertEqual(self.enqueue("children", 2).wait(PATIENCE), [signal.SIGKILL] * 2)

    def test_a_job_leads_a_group_with_a_pool(self) -> None:
        self.start()
        self.assertEqual(self.enqueue("pool", [-1, 2]).wait(PATIENCE), [1, 2])
        self.interrupt()

    def test_a_stop_waits_for_threads_and_exit_functions(self) -> None:
        self.start()
        self.enqueue("leave", 8).wait(PATIENCE)
        self.interrupt()
        self.assertEqual(self.noted(), ["atexit", "pool", "thread"])

    def test_ctrl_z_and_sigstop_suspend_the_worker_and_its_subprocess(self) -> None:
        self.start()
        processes = self.enqueue("browser", 600).wait(PATIENCE)
        for by_key in (True, False):
            if by_key:
                self.press(b"\x1a")
            else:
                os.killpg(self.group, signal.SIGSTOP)
            self.wait_for({"suspended"}, lambda: set(map(state, processes)))
            os.killpg(self.group, signal.SIGCONT)
            self.wait_for({"running"}, lambda: set(map(state, processes)))
        self.kill()
        self.wait_for({"ended"}, lambda: set(map(state, processes)))

    def test_ctrl_c_ends_a_subprocess_that_a_job_has_left(self) -> None:
        self.start()
        processes = self.enqueue("browser", 3 * PATIENCE).wait(PATIENCE)
        self.enqueue("leave", 2).wait(PATIENCE)  # the subprocess also ends after a slow exit
        self.interrupt()
        self.wait_for({"ended"}, lambda: set(map(state, processes)))

    def test_each_signal_to_the_group_reaches_its_handler(self) -> None:
        self.start()
        self.enqueue("browser", 0).wait(PATIENCE)
        sent = []
        for number in (signal.SIGHUP, signal.SIGHUP, signal.SIGWINCH):
            os.killpg(self.group, number)
            sent.append(number.name)
            self.wait_for(sent, self.noted)

    def test_a_job_asks_for_a_password(self) -> None:
        self.start()
        job = self.enqueue("ask", "Passphrase:")
        self.wait_for(True, lambda: "Passphrase:" in self.output())
        self.press(b"sesame\n")
        self.assertEqual(job.wait(PATIENCE), "sesame")
        self.interrupt()


class Command(Work):
    """The same jobs run in the processes of python -m regent."""

    command = ("-m", "regent", "jobs:regent")
    status = 0

    def test_retired_processes_wait_for_threads_and_exit_functions(self) -> None:
        self.start("--processes=2", "--max-jobs=1")
        for _ in range(2):
            self.enqueue("leave", 8)
        self.wait_for(sorted(2 * ["atexit", "pool", "thread"]), self.noted)


if __name__ == "__main__":
    unittest.main()
