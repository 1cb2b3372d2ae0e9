"""A worker under real web servers, and the guide for FastAPI. Both use an installed copy of the client."""

import json
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import unittest
from collections.abc import Callable
from pathlib import Path
from typing import ClassVar

import httpx
import psycopg
from loopback import reserve_port
from patience import PATIENCE, eventually

from regent import JobHandle, Regent

CLIENT = Path(__file__).parent.parent
EXAMPLE = CLIENT.parents[2] / "docs/examples/fastapi"


class Sites(unittest.TestCase):
    installed: ClassVar[Path]

    @classmethod
    def setUpClass(cls) -> None:
        root = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        source = shutil.copytree(CLIENT, root / "source", ignore=shutil.ignore_patterns(".*", "__pycache__", "build"))
        cls.installed = root / "installed"
        pip = [sys.executable, "-m", "pip", "install", "--quiet", "--disable-pip-version-check", "--no-deps"]
        subprocess.run([*pip, "--target", cls.installed, source], check=True)

    def setUp(self) -> None:
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.log = self.directory / "log"
        self.port = str(reserve_port(self))
        path = [os.path.dirname(sys.executable), os.path.dirname(os.environ["REGENT_BIN"]), os.environ["PATH"]]
        self.environment = os.environ | {"PATH": ":".join(path), "PYTHONPATH": str(self.installed), "QUEUE": self.id()}
        self.regent = self.enterContext(Regent(os.environ["REGENT_URL"]))
        self.task = self.regent.task(self.id())(lambda _: 0)

    def shell(self, script: str) -> str:
        command = ["sh", "-ec", script.replace("8000", self.port)]
        return subprocess.check_output(command, cwd=self.directory, env=self.environment, text=True)

    def start(self, command: str) -> subprocess.Popen[bytes]:
        """Start a command in a process group of its own, as a terminal does."""
        with self.log.open("a") as log:
            process = subprocess.Popen(
                ["sh", "-c", f"exec env {command.replace('8000', self.port)}"],
                cwd=self.directory,
                env=self.environment,
                stdout=log,
                stderr=log,
                start_new_session=True,
            )

        def kill() -> None:
            if process.poll() is None:
                os.killpg(process.pid, signal.SIGKILL)
                process.wait()

        self.addCleanup(kill)
        return process

    def await_log(self, text: str, count: int = 1) -> None:
        eventually(lambda: self.log.read_text().count(text) >= count, lambda: f"no {text} in {self.log.read_text()}")

    def start_site(self, command: str) -> subprocess.Popen[bytes]:
        shutil.copy(CLIENT / "test/lifespan_site.py", self.directory)
        return self.start(f"{command} lifespan_site:app")

    def start_job(self, name: str) -> JobHandle[int]:
        job = self.task.enqueue(name)
        self.await_log(f"running {name}")
        return job

    def check_stop(self, site: subprocess.Popen[bytes], stop: Callable[[], None], processes: int = 1) -> None:
        """The running job must finish, and then every process must end its lifespan and exit."""
        job, earlier = self.start_job("last"), self.log.read_text().count("regent: stopping")
        stop()
        self.await_log("regent: stopping", earlier + processes)
        (self.directory / "last").touch()
        site.wait(PATIENCE)
        self.assertEqual((job.status().state, job.status().attempts), ("completed", 1))
        self.assertEqual(self.log.read_text().count("the lifespan has ended"), earlier + processes)
        self.assertNotIn("Traceback", self.log.read_text())

    def test_sigterm_stops_uvicorn(self) -> None:
        site = self.start_site("uvicorn --port 8000 --loop asyncio")
        self.check_stop(site, site.terminate)

    def test_sigterm_stops_gunicorn(self) -> None:
        site = self.start_site("gunicorn -b 127.0.0.1:8000 -w 2 --preload -k uvicorn_worker.UvicornWorker")
        self.await_log("Application startup complete", 2)
        self.check_stop(site, site.terminate, processes=2)

    def test_reload_and_ctrl_c(self) -> None:
        site = self.start_site("uvicorn --port 8000 --reload")
        job = self.start_job("first")
        with (self.directory / "lifespan_site.py").open("a") as source:
            source.write("# changed\n")
        self.await_log("regent: stopping")
        (self.directory / "first").touch()
        self.await_log("Application startup complete", 2)
        self.assertEqual((job.status().state, job.status().attempts), ("completed", 1))
        self.check_stop(site, lambda: os.killpg(site.pid, signal.SIGINT))

    def test_the_example(self) -> None:
        install, together, sign_up, site_alone, worker_alone = re.findall(
            "```sh\n(.*?)\n```", (EXAMPLE / "../../start/fastapi.md").read_text(), re.DOTALL
        )
        pins = (CLIENT / "test/requirements.txt").read_text().split()
        self.assertLessEqual(set((EXAMPLE / "requirements.txt").read_text().split()), set(pins))
        shutil.copy(EXAMPLE / "app.py", self.directory)
        with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as server:
            name = f"fastapi_{os.getpid()}"
            server.execute(f"CREATE DATABASE {name}")
        self.environment["DATABASE_URL"] = re.sub(r"/[^/?]*\?", f"/{name}?", os.environ["DATABASE_URL"], count=1)
        self.shell(install.partition("\n")[2])  # setUpClass has done what its first line does
        browser = self.enterContext(httpx.Client(base_url=f"http://127.0.0.1:{self.port}", timeout=PATIENCE))

        def welcome(token: str) -> httpx.Response:
            return browser.get("/welcome", headers={"Authorization": f"Bearer {token}"})

        def await_output(token: str, output: str) -> None:
            eventually(lambda: welcome(token).json()["output"] == output, self.log.read_text)

        site = self.start(together)
        self.await_log("Uvicorn running")
        status, token = self.shell(f'{sign_up}\necho " $token"').rsplit(maxsplit=1)
        self.assertIn(json.loads(status)["state"], ("pending", "running", "completed"))
        await_output(token, "sent to anna@example.com")
        with psycopg.connect(self.environment["DATABASE_URL"]) as database:
            [(reference,)] = database.execute("SELECT welcome_job FROM users")
        for stranger in browser.get("/welcome"), browser.get(f"/jobs/{reference}"), welcome(reference):
            self.assertIn(stranger.status_code, (401, 403, 404))
        for login in None, ("admin", "wrong"):
            self.assertEqual(browser.get("/regent/console/", auth=login).status_code, 401)
        page = browser.get("/regent/console/queues", auth=("admin", "secret"))
        self.assertIn("queue?queue=welcome", page.text)
        site.terminate()
        self.assertEqual(site.wait(PATIENCE), -signal.SIGTERM)

        site = self.start(site_alone)
        self.await_log("Uvicorn running", 2)
        token = browser.post("/users", json={"email": "ben@example.com"}).json()
        self.assertEqual(welcome(token).json()["state"], "pending")
        worker = self.start(worker_alone)
        await_output(token, "sent to ben@example.com")
        for process in site, worker:
            process.send_signal(signal.SIGINT)
            self.assertEqual(process.wait(PATIENCE), 0)
        self.assertNotIn("Traceback", self.log.read_text())

        self.start(f"REGENT_BIN=/nonexistent {together}").wait(PATIENCE)  # the site ends with its worker
        self.await_log("the server cannot start")
