"""Applications that use httpx2. Runs against the server at REGENT_URL."""

import os
import subprocess
import sys
import unittest
from typing import Any

import httpx
import httpx2
from patience import PATIENCE

from regent import AsyncRegent, Regent

URL = os.environ["REGENT_URL"]

ALIASED = """
import logging, os, httpx2
httpx2.alias_httpx()
from one_job import KINDS, run_one_job

logging.basicConfig(level=logging.INFO)
for kind in KINDS:
    client = kind(url := os.environ["REGENT_URL"])
    run_one_job(client)
    client.rest.set_httpx_client(httpx2.Client(base_url=url, timeout=90))
    client.rest.set_async_httpx_client(httpx2.AsyncClient(base_url=url, timeout=90))
    run_one_job(client)
"""


class Httpx2(unittest.TestCase):
    def test_a_client_of_another_class_is_refused(self) -> None:
        rest: Any
        for rest in Regent(URL).rest, AsyncRegent(URL, "token").rest:
            self.assertRaisesRegex(TypeError, "alias_httpx", rest.set_httpx_client, httpx2.Client())
            self.assertRaisesRegex(TypeError, "alias_httpx", rest.set_async_httpx_client, httpx2.AsyncClient())
            self.assertRaisesRegex(TypeError, "not httpx.AsyncClient$", rest.set_httpx_client, httpx.AsyncClient())

    def test_with_the_alias_a_worker_runs_and_does_not_log_its_pops(self) -> None:
        ended = subprocess.run([sys.executable, "-c", ALIASED], capture_output=True, text=True, timeout=PATIENCE)
        self.assertEqual(ended.returncode, 0, ended.stderr)
        self.assertIn("INFO:httpx2", ended.stderr)
        self.assertNotIn("/pop/", ended.stderr)
