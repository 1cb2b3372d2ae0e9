"""The producer of ../../go/regentotel/python_test.go. It prints the trace and span id of each span that sends."""

import sys

import psycopg
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import SimpleSpanProcessor
from opentelemetry.sdk.trace.export.in_memory_span_exporter import InMemorySpanExporter

from regent import Item, Regent, otel

url, dsn, queue = sys.argv[1:]
spans, provider = InMemorySpanExporter(), TracerProvider()
provider.add_span_processor(SimpleSpanProcessor(spans))

with (
    Regent(url, push_middleware=[otel.push_middleware(tracer_provider=provider)]) as regent,
    provider.get_tracer("shop").start_as_current_span("checkout") as checkout,
):
    regent.push(queue, Item("http"))
    with psycopg.connect(dsn) as connection:
        tx = regent.within(connection)
        tx.schedule(queue, "reminder", "timer", delay=0)
        tx.push(queue, Item("transaction"))
    for span in spans.get_finished_spans():
        print(f"{checkout.get_span_context().trace_id:032x}-{span.context.span_id:016x}")
