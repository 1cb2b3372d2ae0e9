"""Programs that a process pool imports again. Runs against the server at REGENT_URL."""

import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from patience import PATIENCE

PROGRAM = """
import asyncio, multiprocessing, os, sys, threading
from concurrent.futures import ProcessPoolExecutor
from regent import AsyncRegent, Regent

url, name, stop = os.environ["REGENT_URL"], sys.argv[1], threading.Event()
regent, other = Regent(url), AsyncRegent(url)
other_task = other.task(name)(lambda number: None)

@regent.task(name, retry_limit=0)
def negate(number: int) -> None:
    try:
        with ProcessPoolExecutor(1, multiprocessing.get_context(sys.argv[2])) as pool:
            print("result", pool.submit(int.__neg__, number).result())
    finally:
        stop.set()

if __name__ == "__main__":
    negate.enqueue(7, id=name)
    regent.work(stop=stop)
else:
    print("duplicate", negate.enqueue(7, id=name).duplicate, flush=True)
    for call in (
        lambda: negate.enqueue(7),
        lambda: asyncio.run(other_task.enqueue(7)),
        regent.work,
        lambda: asyncio.run(other.work()),
        lambda: regent.consume(name + ".events", print),
        lambda: asyncio.run(other.consume(name + ".events", print)),
    ):
        try:
            call()
        except RuntimeError as error:
            print(error, flush=True)
"""


class ProcessPools(unittest.TestCase):
    def test_an_import_by_a_pool_starts_no_worker_and_adds_no_job(self) -> None:
        program = Path(self.enterContext(tempfile.TemporaryDirectory()), "program.py")
        program.write_text(PROGRAM)
        for method in "forkserver", "spawn":
            with self.subTest(method):
                command = [sys.executable, str(program), f"{self.id()}.{method}", method]
                output = subprocess.check_output(command, text=True, timeout=PATIENCE)
                self.assertEqual(output.count('under if __name__ == "__main__"'), 6, output)
                self.assertIn("duplicate True", output)
                self.assertIn("result -7", output)
