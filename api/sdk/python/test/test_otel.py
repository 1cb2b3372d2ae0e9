"""regent.otel with the OpenTelemetry SDK. Runs against REGENT_URL and its database, DATABASE_URL."""

import asyncio
import os
import subprocess
import sys
import threading
import unittest
from collections.abc import Callable
from typing import Any

import psycopg
from opentelemetry import baggage, context, trace
from opentelemetry.sdk.metrics import MeterProvider
from opentelemetry.sdk.metrics.export import InMemoryMetricReader
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import SimpleSpanProcessor
from opentelemetry.sdk.trace.export.in_memory_span_exporter import InMemorySpanExporter
from opentelemetry.trace.propagation.tracecontext import TraceContextTextMapPropagator

from regent import AsyncRegent, Batcher, Item, Message, Postpone, Regent, RegentError, Transaction, check, otel
from regent.rest.api.messages import pop_queue

URL = os.environ["REGENT_URL"]
FOREIGN = {"traceparent": f"00-{7:032x}-{9:016x}-01", "tracestate": "vendor=value"}
plain = Regent(URL)


def traceparent(span: Any) -> str:
    return f"00-{span.context.trace_id:032x}-{span.context.span_id:016x}-{span.context.trace_flags:02x}"


def operation(name: str, queue: str) -> dict[str, object]:
    kind = {"messaging.operation.name": name, "messaging.operation.type": name}
    return {"messaging.system": "regent", "messaging.destination.name": queue, **kind}


def headers(queue: str) -> list[dict[str, str]]:
    response = check(pop_queue.sync_detailed(queue, client=plain.rest, batch=10, wait=True, timeout=20_000))
    return [m.headers or {} for m in response.messages]


class Telemetry(unittest.TestCase):
    def setUp(self) -> None:
        self.queue, self.exporter, self.reader = self.id(), InMemorySpanExporter(), InMemoryMetricReader()
        provider = TracerProvider()
        provider.add_span_processor(SimpleSpanProcessor(self.exporter))
        self.tracer = provider.get_tracer("application")
        self.providers: Any = {"tracer_provider": provider, "meter_provider": MeterProvider([self.reader])}
        self.middleware: Any = {
            "push_middleware": [otel.push_middleware(**self.providers)],
            "handler_middleware": [otel.handler_middleware(**self.providers)],
        }
        self.regent = self.enterContext(Regent(URL, **self.middleware))
        self.stop = threading.Event()
        self.enterContext(self.assertNoLogs("opentelemetry"))

    def spans(self, prefix: str) -> list[Any]:
        return [span for span in self.exporter.get_finished_spans() if span.name.startswith(prefix)]

    def points(self, name: str) -> list[tuple[dict[str, object], int]]:
        """Return the attributes with each value of a counter or count of a histogram."""
        data: Any = self.reader.get_metrics_data()
        [scope] = data.resource_metrics[0].scope_metrics
        [metric] = [metric for metric in scope.metrics if metric.name == name]
        self.assertEqual((scope.scope.name, metric.unit), ("regent", "s" if "duration" in name else "{message}"))
        return [(p.attributes, p.count if metric.unit == "s" else p.value) for p in metric.data.data_points]

    def set_baggage(self, value: str) -> None:
        self.addCleanup(context.detach, context.attach(baggage.set_baggage("user", value)))

    def test_a_handler_continues_the_trace_of_the_push(self) -> None:
        def handle(m: Message) -> None:
            seen.extend((trace.get_current_span().get_span_context(), baggage.get_all()))
            self.stop.set()

        seen: list[object] = []
        self.set_baggage("ann")
        with self.tracer.start_as_current_span("request") as request:
            self.regent.push(self.queue, Item(1, "p", "i"))
        self.set_baggage("not the message's")
        self.regent.consume(self.queue, handle, group="g", stop=self.stop, concurrency=2)

        [send], [process] = self.spans("send"), self.spans("process")
        self.assertEqual((send.name, send.kind), (f"send {self.queue}", trace.SpanKind.PRODUCER))
        self.assertEqual((process.name, process.kind), (f"process {self.queue}", trace.SpanKind.CONSUMER))
        self.assertEqual((send.parent, send.instrumentation_scope.name), (request.get_span_context(), "regent"))
        self.assertEqual(process.context.trace_id, send.context.trace_id)
        self.assertEqual([process.parent.span_id, process.links[0].context.span_id], [send.context.span_id] * 2)
        self.assertEqual(seen, [process.context, {"user": "ann"}])

        sending = operation("send", self.queue)
        processing = operation("process", self.queue) | {"messaging.consumer.group.name": "g"}
        details = {"messaging.destination.partition.id": "p", "messaging.message.id": "i"}
        self.assertEqual(dict(send.attributes), sending | details)
        self.assertEqual(dict(process.attributes), processing | details | {"messaging.regent.attempt": 1})
        self.assertEqual(self.points("messaging.client.sent.messages"), [(sending, 1)])
        self.assertEqual(self.points("messaging.client.operation.duration"), [(sending, 1)])
        self.assertEqual(self.points("messaging.client.consumed.messages"), [(processing, 1)])
        self.assertEqual(self.points("messaging.process.duration"), [(processing, 1)])

    def test_every_way_to_send_carries_the_context(self) -> None:
        def batcher(queue: str) -> None:
            with Batcher(self.regent, queue) as b:
                b.push(Item(1))

        async def asynchronous(queue: str) -> None:
            async with AsyncRegent(URL, **self.middleware) as client:
                await client.push(queue, Item(1))

        connection = self.enterContext(psycopg.connect(os.environ["DATABASE_URL"]))
        ways: dict[str, Callable[[str], object]] = {
            "batcher": batcher,
            "async": lambda queue: asyncio.run(asynchronous(queue)),
            "timer": lambda queue: self.regent.timers(queue).schedule("k", 1, delay=0),
            "commit": lambda queue: self.regent.commit(Transaction().push(queue, Item(1))),
            "within": lambda queue: self.regent.within(connection).push(queue, Item(1)),
            "timer within": lambda queue: self.regent.within(connection).schedule(queue, "k", 1, delay=0),
        }
        for name, send in ways.items():
            with self.subTest(name), self.tracer.start_as_current_span("request") as request:
                self.exporter.clear()
                send(self.queue + name)
                connection.commit()
                [span] = self.spans("send")
                self.assertEqual(span.parent, request.get_span_context())
                self.assertEqual(headers(self.queue + name), [{"traceparent": traceparent(span)}])

    def test_the_span_is_current_in_async_handlers(self) -> None:
        async def handle(m: Message) -> None:
            await asyncio.sleep(0)
            seen.append(trace.get_current_span().get_span_context())
            self.stop.set()

        async def consume(handler: Any) -> None:
            async with AsyncRegent(URL, **self.middleware) as client:
                await client.consume(self.queue, handler, stop=self.stop, wait=0.05)  # type: ignore[arg-type]

        seen: list[object] = []
        for handler in (handle, lambda m: handle(m)):
            for blocking in (True, False):
                self.stop.clear()
                plain.push(self.queue, Item(1))
                if blocking:
                    self.regent.consume(self.queue, handler, stop=self.stop, wait=0.05)
                else:
                    asyncio.run(consume(handler))
        self.assertEqual(len(seen), 4)
        self.assertEqual(seen, [span.context for span in self.spans("process")])

    def test_a_message_keeps_its_own_context(self) -> None:
        self.regent.push(self.queue, Item(1, headers=FOREIGN), Item(2, headers={"traceparent": "invalid"}))
        [span] = self.spans("send")
        self.assertEqual(headers(self.queue), [FOREIGN, {"traceparent": traceparent(span)}])
        self.assertEqual([link.context.span_id for link in span.links], [9])

    def test_a_push_to_several_queues(self) -> None:
        a, b = self.queue + "a", self.queue + "b"
        self.regent.commit(Transaction().push(a, Item(1), Item(2, "p")).push(b, Item(3)))
        [span] = self.spans("send")
        expected = operation("send", "") | {"messaging.batch.message_count": 3}
        del expected["messaging.destination.name"]
        self.assertEqual((span.name, dict(span.attributes)), ("send", expected))
        counts = [(operation("send", a), 2), (operation("send", b), 1)]
        self.assertEqual(self.points("messaging.client.sent.messages"), counts)

    def test_a_batch_and_a_message_without_context_start_traces(self) -> None:
        self.regent.push(self.queue, Item(1), Item(2, headers=FOREIGN))
        plain.push(self.queue, Item(3))
        with self.tracer.start_as_current_span("main"):
            self.regent.consume_batch(self.queue, lambda _: self.stop.set(), stop=self.stop, wait=0.05)
            self.stop.clear()
            plain.push(self.queue, Item(4))
            self.regent.consume(self.queue, lambda _: self.stop.set(), stop=self.stop, wait=0.05)
        [send], [batch, single] = self.spans("send"), self.spans("process")
        self.assertEqual((batch.parent, single.parent, single.links), (None, None, ()))
        self.assertEqual([link.context.span_id for link in batch.links], [send.context.span_id, 9])
        self.assertEqual(batch.attributes["messaging.batch.message_count"], 3)
        self.assertEqual(self.points("messaging.client.consumed.messages"), [(operation("process", self.queue), 4)])

    def test_failures_are_errors_and_postponing_is_not(self) -> None:
        def handle(m: Message) -> None:
            if errors:
                raise errors.pop()
            self.stop.set()

        errors = [KeyError("k"), Postpone(0)]
        self.regent.push(self.queue, Item(1))
        with self.assertLogs("regent"):
            self.regent.consume(self.queue, handle, stop=self.stop, backoff=0, wait=0.05)
        with self.assertRaises(RegentError):
            self.regent.push(self.queue, Item(1, "p" * 1000))
        self.assertEqual(
            [
                (
                    s.status.status_code.name,
                    s.attributes.get("error.type"),
                    s.attributes.get("messaging.regent.attempt"),
                )
                for s in self.spans("")[1:]
            ],
            [("UNSET", None, 1), ("ERROR", "KeyError", 1), ("UNSET", None, 2), ("ERROR", "regent.RegentError", None)],
        )
        common = operation("process", self.queue)
        durations = [(common, 2), (common | {"error.type": "KeyError"}, 1)]
        self.assertEqual(self.points("messaging.process.duration"), durations)

    def test_headers_stay_within_the_limits(self) -> None:
        self.addCleanup(context.detach, context.attach(TraceContextTextMapPropagator().extract(FOREIGN)))
        self.set_baggage("ann")
        counted = [{str(i): "" for i in range(count)} for count in (125, 126, 127, 128)]
        room = 16384 - len("traceparent") - 55
        sized = [{"é": "x" * (room - 2)}, {"é": "x" * (room - 1)}]
        with self.assertLogs("regent") as logs:
            self.regent.push(self.queue, *(Item(1, headers=h) for h in counted + sized))
        fields = ["traceparent", "tracestate", "baggage"]
        self.assertEqual(
            [[name for name in fields if name in h] for h in headers(self.queue)],
            [fields, fields[:2], fields[:1], [], fields[:1], []],
        )
        self.assertEqual(len(logs.records), 1)

    def test_baggage_that_cannot_be_encoded_does_not_fail_a_push(self) -> None:
        self.set_baggage("\ud800")
        with self.assertLogs("regent"):
            self.regent.push(self.queue, Item(1))
        self.assertEqual([list(h) for h in headers(self.queue)], [["traceparent"]])

    def test_a_given_propagator_replaces_the_global_one(self) -> None:
        self.set_baggage("ann")
        middleware = otel.push_middleware(propagator=TraceContextTextMapPropagator(), **self.providers)
        with Regent(URL, push_middleware=[middleware]) as regent:
            regent.push(self.queue, Item(1))
        self.assertEqual([list(h) for h in headers(self.queue)], [["traceparent"]])

    def test_the_global_provider_can_be_set_later(self) -> None:
        program = """
import sys
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.trace import set_tracer_provider
from regent import Item, Regent, otel
regent = Regent(sys.argv[1], push_middleware=[otel.push_middleware()])
regent.push(sys.argv[2], Item(1))
set_tracer_provider(TracerProvider())
regent.push(sys.argv[2], Item(2))
"""
        subprocess.run([sys.executable, "-c", program, URL, self.queue], check=True)
        self.assertEqual([list(h) for h in headers(self.queue)], [[], ["traceparent"]])
