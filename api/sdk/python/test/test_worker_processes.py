"""python -m regent. Runs against the server at REGENT_URL."""

import collections
import os
import signal
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path
from typing import Any
from unittest import mock

from patience import PATIENCE, SLOWDOWN, eventually
from process_tasks import await_subprocess, define

from regent import JobFailed, Regent
from regent._supervisor._processes import Parent


def is_alive(pid: int) -> bool:
    try:
        os.kill(pid, 0)
        return sys.platform != "linux" or ") Z " not in Path(f"/proc/{pid}/stat").read_text()
    except OSError:
        return False


class EarlyCrash(unittest.TestCase):
    def test_a_process_is_replaced_only_if_its_worker_has_started(self) -> None:
        start = (
            "import os, time; from regent._worker._lifetime import Lifetime; "
            "time.monotonic = lambda: 0; lifetime = Lifetime.inherit(None); lifetime.poll(0)"
        )
        for step, expected in (
            ("pass", "before any worker had started"),
            ("lifetime.admit()", "starting another"),  # its first job precedes its next report
            ("lifetime.poll(60)", "starting another"),
        ):
            with self.subTest(step), mock.patch("sys.orig_argv", ["python", "-c", f"{start}; {step}; os._exit(3)"]):
                parent = Parent(1)
                parent._start_missing()
                parent._processes[0].process.wait(PATIENCE)
                with self.assertLogs("regent", "ERROR") as logs:
                    parent._poll()
                self.assertRegex(str(logs.output), f"status 3.*{expected}")


class Replacement(unittest.TestCase):
    def test_processes_that_wait_for_threads_delay_it_only_at_ten_times_the_wanted_number(self) -> None:
        parent = Parent(2)
        with mock.patch("regent._supervisor._processes._Process") as start:
            start.return_value.is_done = start.return_value.is_retiring = True
            for _ in range(30):
                parent._start_missing()
        self.assertEqual(start.call_count, 20)


class Terminal(unittest.TestCase):
    def test_a_process_keeps_it_only_if_the_command_is_in_the_foreground(self) -> None:
        worker = "from regent._worker._subprocesses import lead_group; lead_group(); open('/dev/tty')"
        shell = """
import fcntl, subprocess, sys, termios
fcntl.ioctl(0, termios.TIOCSCTTY)
for group in None, 0:
    subprocess.run(["sh", "-c", '"$@"; echo $?', "sh", *sys.argv[1:]], process_group=group)
"""
        for end in (ends := os.openpty()):
            self.addCleanup(os.close, end)
        command = [sys.executable, "-c", shell, sys.executable, "-c", worker]
        done = subprocess.run(
            command, stdin=ends[1], capture_output=True, start_new_session=True, check=True, timeout=PATIENCE
        )
        self.assertEqual(done.stdout.split(), [b"0", b"1"], done.stderr)
        self.assertRegex(done.stderr, rb"OSError.*/dev/tty")


class Processes(unittest.TestCase):
    def setUp(self) -> None:
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.plain, self.timed, self.undoing = define(self.enterContext(Regent(os.environ["REGENT_URL"])), self.id())

    def start(self, target: str, *arguments: str) -> "subprocess.Popen[bytes]":
        environment = os.environ | {"TASK": self.id(), "PYTHONPATH": os.pathsep.join(sys.path)}
        environment["HANG_ONCE"] = str(self.directory / "hang")
        with (self.directory / "log").open("a") as log:
            command = [sys.executable, "-m", "regent", f"process_tasks:{target}", *arguments]
            parent = subprocess.Popen(command, env=environment, stderr=log, start_new_session=True)
        self.addCleanup(self.end, parent)
        return parent

    def end(self, parent: "subprocess.Popen[bytes]") -> None:
        while parent.poll() is None:
            parent.terminate()
            time.sleep(0.3)

    def log(self) -> str:
        return (self.directory / "log").read_text()

    def begin(self, task: Any, action: str, name: str) -> tuple[Any, int]:
        """Return a new job and its process when it has started."""
        path = self.directory / name
        job = task.enqueue([action, str(path)])
        eventually(lambda: path.exists() and path.read_text(), self.log)
        return job, int(path.read_text().split()[0])

    def release(self, name: str) -> None:
        (self.directory / f"{name}.release").touch()

    def test_each_process_runs_max_jobs(self) -> None:
        jobs = [self.plain.enqueue(["return", str(self.directory / "job")]) for _ in range(6)]
        parent = self.start("asynchronous", "--processes=2", "--max-jobs=2")
        counts = collections.Counter(job.wait(PATIENCE) for job in jobs)
        self.assertEqual((max(counts.values()), {job.status().attempts for job in jobs}), (2, {1}))
        parent.terminate()
        self.assertEqual(parent.wait(PATIENCE), 0, self.log())

    def test_a_deferred_cancellation_ends_a_process_only_if_it_is_forced(self) -> None:
        self.start("regent", "--grace=0.1")
        job, process = self.begin(self.undoing, "hold", "job")
        job.cancel()
        time.sleep(5 * SLOWDOWN)  # the worker asks for cancellations every two seconds
        self.assertEqual((is_alive(process), job.status().state), (True, "canceling"), self.log())
        job.cancel(force=True)
        eventually(lambda: not is_alive(process) and job.status().state == "canceled", self.log)

    def test_a_process_with_a_stuck_handler_ends_after_its_other_jobs(self) -> None:
        parent = self.start("regent", "--grace=0.1")
        innocent, first = self.begin(self.plain, "hold", "innocent")
        stuck, same = self.begin(self.timed, "hold", "stuck")
        eventually(lambda: "ends after its other jobs" in self.log(), self.log)
        canceled, second = self.begin(self.plain, "hold", "canceled")
        self.assertEqual((same, second == first, is_alive(first)), (first, False, True))
        self.assertEqual(stuck.status().state, "running")  # no other worker may run it yet
        self.release("innocent")
        self.assertEqual((innocent.wait(PATIENCE), innocent.status().attempts), (first, 1))
        with self.assertRaisesRegex(JobFailed, "timed out"):
            stuck.wait(PATIENCE)
        eventually(lambda: not is_alive(first), self.log)
        self.assertNotIn(str(self.directory / "stuck"), self.log())  # a payload may be secret

        canceled.cancel()  # it has no timeout
        eventually(lambda: not is_alive(second), self.log)
        self.assertEqual(canceled.status().state, "canceled")

        last, third = self.begin(self.plain, "hold", "last")
        parent.send_signal(signal.SIGINT)
        time.sleep(0.3 * SLOWDOWN)
        self.release("last")
        self.assertEqual((parent.wait(PATIENCE), last.wait(PATIENCE), is_alive(third)), (0, third, False))

    def test_a_process_that_dies_or_is_blocked_is_replaced_and_none_outlives_the_parent(self) -> None:
        parent = self.start("worker")
        os.kill(self.begin(self.plain, "return", "first")[1], signal.SIGKILL)
        eventually(lambda: "has ended with signal 9" in self.log(), self.log)
        job, blocked = self.begin(self.plain, "block", "blocked")
        job.cancel()
        eventually(lambda: not is_alive(blocked), self.log)
        last = self.begin(self.plain, "return", "last")[1]
        parent.kill()
        eventually(lambda: not is_alive(last), self.log)

    def test_a_second_signal_ends_all_processes(self) -> None:
        parent = self.start("regent")
        child = self.begin(self.plain, "hold", "job")[1]
        parent.terminate()
        eventually(lambda: "stopping" in self.log(), self.log)
        time.sleep(0.3)  # any sooner, it would count as the same signal
        parent.terminate()
        self.assertEqual(parent.wait(PATIENCE), 1)
        eventually(lambda: not is_alive(child), self.log)

    def test_subprocesses_end_with_a_stuck_job_a_crash_and_the_commands_group(self) -> None:
        parent = self.start("regent", "--grace=0.1")
        job, stuck = self.begin(self.plain, "shell", "stuck")
        job.cancel()
        eventually(lambda: not is_alive(stuck), self.log)
        job, orphan = self.begin(self.plain, "shell", "crash")
        os.kill(int((self.directory / "crash").read_text().split()[1]), signal.SIGKILL)
        job.cancel()
        eventually(lambda: not is_alive(orphan), self.log)
        last = self.begin(self.plain, "shell", "last")[1]
        os.killpg(parent.pid, signal.SIGKILL)
        eventually(lambda: not is_alive(last), self.log)

    def test_a_job_can_terminate_a_pool_and_an_awaited_subprocess_ends_with_its_job(self) -> None:
        self.start("asynchronous")
        job, worker = self.begin(self.plain, "pool", "pool")
        self.assertEqual(job.wait(PATIENCE), worker)
        job, awaited = self.begin(self.plain.client.task(f"{self.id()}.async")(await_subprocess), "", "awaited")
        job.cancel()
        eventually(lambda: not is_alive(awaited), self.log)

    def test_a_thread_does_not_keep_a_process_for_ever_even_without_its_parent(self) -> None:
        parent = self.start("worker", "--max-jobs=1")
        process = self.begin(self.plain, "thread", "job")[1]
        group = subprocess.check_output(["pgrep", "-g", str(parent.pid)]).split()  # it includes the relay's listener
        parent.kill()
        eventually(lambda: not any(map(is_alive, [process, *map(int, group)])), self.log)

    def test_a_process_that_was_stopped_alone_is_replaced_while_it_waits_for_a_thread(self) -> None:
        self.start("regent")
        first = self.begin(self.plain, "thread", "first")[1]
        os.kill(first, signal.SIGTERM)
        eventually(lambda: "stopping" in self.log(), self.log)
        eventually(lambda: self.plain.enqueue(["return", os.devnull]).wait(PATIENCE) != first, self.log)
        self.assertTrue(is_alive(first))
        os.kill(first, signal.SIGKILL)

    def test_a_stop_of_the_commands_group_spares_the_subprocess_of_a_running_job(self) -> None:
        parent = self.start("regent", "--grace=600")
        job, grandchild = self.begin(self.plain, "shell", "job")
        os.killpg(parent.pid, signal.SIGTERM)
        eventually(lambda: "stopping" in self.log(), self.log)
        self.assertTrue(is_alive(grandchild))
        os.kill(grandchild, signal.SIGKILL)
        self.assertEqual((parent.wait(PATIENCE), job.status().state), (0, "completed"))

    def test_a_process_that_hangs_before_its_worker_starts_is_replaced_or_stopped(self) -> None:
        (marker := self.directory / "hang").touch()
        parent = self.start("regent", "--start-timeout=600")
        eventually(lambda: not marker.exists())
        parent.terminate()
        self.assertEqual(parent.wait(PATIENCE), 0)
        marker.touch()
        self.start("regent", f"--start-timeout={int(min(8 * SLOWDOWN, PATIENCE / 4))}")
        self.begin(self.plain, "return", "job")
        self.assertIn("has not started its worker", self.log())

    def test_a_worker_that_cannot_start_ends_the_command(self) -> None:
        self.assertEqual(self.start("run").wait(PATIENCE), 1)
        self.assertIn("process_tasks:run must be a client or a worker, not function", self.log())
