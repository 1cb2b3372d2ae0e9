"""Workers under the mocks and instrumentation of httpx that the manual names. Runs against the server at REGENT_URL."""

import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import respx
import vcr  # type: ignore[import-untyped]
from one_job import KINDS, ROUTES, run_one_job
from opentelemetry.instrumentation.httpx import HTTPXClientInstrumentor
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import SimpleSpanProcessor
from opentelemetry.sdk.trace.export.in_memory_span_exporter import InMemorySpanExporter
from patience import PATIENCE

from regent import AsyncRegent, Regent

URL = os.environ["REGENT_URL"]


class Mocks(unittest.TestCase):
    """Each patch begins after its client has been created, except for that of pytest-httpx."""

    def assert_routes(self, seen: object) -> None:
        for route in ROUTES:
            self.assertIn(route, str(seen))

    def test_respx(self) -> None:
        for client in [kind(URL) for kind in KINDS]:
            with self.subTest(client), respx.mock() as router:
                router.route().pass_through()
                run_one_job(client)
                self.assert_routes([call.request.url for call in router.calls])

    def test_vcr(self) -> None:
        for client in [kind(URL) for kind in KINDS]:
            path = Path(self.enterContext(tempfile.TemporaryDirectory()), "cassette.yaml")
            with self.subTest(client), vcr.use_cassette(path, record_mode="all") as cassette:
                run_one_job(client)
                self.assert_routes([request.uri for request in cassette.requests])

    def test_opentelemetry_for_all_clients_or_for_one(self) -> None:
        provider, spans, instrumentor = TracerProvider(), InMemorySpanExporter(), HTTPXClientInstrumentor()
        provider.add_span_processor(SimpleSpanProcessor(spans))

        def check(client: Regent | AsyncRegent) -> None:
            spans.clear()
            with provider.get_tracer("test").start_as_current_span("outer") as outer:
                run_one_job(client)
            inner = [span for span in spans.get_finished_spans() if span.parent == outer.get_span_context()]
            self.assert_routes([dict(span.attributes or {}) for span in inner])

        blocking, awaitable, others = Regent(URL), AsyncRegent(URL), [kind(URL) for kind in KINDS]
        instrumentor.instrument_client(blocking.rest.get_httpx_client(), provider)
        instrumentor.instrument_client(awaitable.rest.get_async_httpx_client(), provider)
        check(blocking)
        check(awaitable)
        instrumentor.instrument(tracer_provider=provider)
        self.addCleanup(instrumentor.uninstrument)
        for client in others:
            check(client)

    def test_pytest_httpx_and_sentry(self) -> None:
        tests = Path(__file__).with_name("httpx_plugins.py")
        command = [sys.executable, "-m", "pytest", "-q", "-p", "no:cacheprovider", str(tests)]
        result = subprocess.run(command, capture_output=True, text=True, timeout=4 * PATIENCE)
        self.assertEqual(result.returncode, 0, result.stdout + result.stderr)
