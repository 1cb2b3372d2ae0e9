"""OpenTelemetry traces and metrics, following the messaging conventions. It needs the extra regent-client[otel].

regent = Regent(url, push_middleware=[otel.push_middleware()], handler_middleware=[otel.handler_middleware()])
"""

import contextlib
import logging
import time
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence

from opentelemetry import context, metrics, propagate, trace
from opentelemetry.propagators.textmap import TextMapPropagator

from ._core._middleware import Delivery, HandlerMiddleware, Outgoing, PushMiddleware
from ._core._outcome import Postpone

__all__ = ["handler_middleware", "push_middleware"]

_SCOPE = "regent"
_QUEUE = "messaging.destination.name"
_SECONDS = (0.005, 0.01, 0.025, 0.05, 0.075, 0.1, 0.25, 0.5, 0.75, 1, 2.5, 5, 7.5, 10)  # the conventions' buckets
_MAX_HEADERS, _MAX_HEADER_BYTES = 128, 16384  # the server's limits for one message

_log = logging.getLogger("regent")

_Attributes = dict[str, str | int]


def push_middleware(
    *,
    tracer_provider: trace.TracerProvider | None = None,
    meter_provider: metrics.MeterProvider | None = None,
    propagator: TextMapPropagator | None = None,
) -> PushMiddleware:
    """Return middleware that makes a span for each push, and puts its context into the headers of the messages.

    A message that already has a trace context keeps it, and the span links to it. Arguments default to the global
    ones. List it last, so that it can keep the headers of all middleware within the server's limits.
    """
    tracer = trace.get_tracer(_SCOPE, tracer_provider=tracer_provider)
    meter = metrics.get_meter(_SCOPE, meter_provider=meter_provider)
    sent = meter.create_counter("messaging.client.sent.messages", "{message}", "Messages that were to be sent.")
    duration = _histogram(meter, "messaging.client.operation.duration", "The duration of a push, with its retries.")
    injector = _Injector()

    @contextlib.contextmanager
    def middleware(messages: list[Outgoing]) -> Iterator[None]:
        codec = propagator or propagate.get_global_textmap()
        queues = Counter(m.queue for m in messages)
        common = _operation("send", messages[0].queue if len(queues) == 1 else None)
        own = [_link(_extract(codec, m.headers)) for m in messages]
        span = tracer.start_span(
            f"send {common[_QUEUE]}" if _QUEUE in common else "send",
            kind=trace.SpanKind.PRODUCER,
            attributes=common | _describe([(m.partition or "Default", m.id) for m in messages]),
            links=[link for link in own if link],
        )

        def record(seconds: float, outcome: _Attributes) -> None:
            duration.record(seconds, common | outcome)
            for queue, count in queues.items():
                sent.add(count, common | outcome | {_QUEUE: queue})

        with _observe(span, context.get_current(), record):
            injector.inject(codec, (m.headers for m, link in zip(messages, own, strict=True) if not link))
            yield

    return middleware


def handler_middleware(
    *,
    tracer_provider: trace.TracerProvider | None = None,
    meter_provider: metrics.MeterProvider | None = None,
    propagator: TextMapPropagator | None = None,
) -> HandlerMiddleware:
    """Return middleware that runs each call of a handler in a span.

    The span of one message continues that message's trace. The span of several starts a trace and links to each.
    Arguments default to the global ones.
    """
    tracer = trace.get_tracer(_SCOPE, tracer_provider=tracer_provider)
    meter = metrics.get_meter(_SCOPE, meter_provider=meter_provider)
    consumed = meter.create_counter("messaging.client.consumed.messages", "{message}", "Messages given to a handler.")
    duration = _histogram(meter, "messaging.process.duration", "The duration of a call of a handler.")

    def middleware(delivery: Delivery) -> contextlib.AbstractContextManager[None]:
        codec, messages = propagator or propagate.get_global_textmap(), delivery.messages
        common = _operation("process", delivery.queue)
        if delivery.group:
            common["messaging.consumer.group.name"] = delivery.group
        details = _describe([(m.info.partition, m.info.transaction_id) for m in messages])
        origins = [_extract(codec, m.headers) for m in messages]
        parent = origins[0] if len(origins) == 1 else context.Context()
        span = tracer.start_span(
            f"process {delivery.queue}",
            parent,
            trace.SpanKind.CONSUMER,
            common | details | {"messaging.regent.attempt": delivery.attempt},
            [link for link in map(_link, origins) if link],
        )
        consumed.add(len(messages), common)
        return _observe(span, parent, lambda seconds, outcome: duration.record(seconds, common | outcome))

    return middleware


def _histogram(meter: metrics.Meter, name: str, description: str) -> metrics.Histogram:
    return meter.create_histogram(name, "s", description, explicit_bucket_boundaries_advisory=_SECONDS)


def _operation(name: str, queue: str | None) -> _Attributes:
    """Return the attributes that spans and metrics share."""
    attributes: _Attributes = {
        "messaging.system": "regent",
        "messaging.operation.name": name,
        "messaging.operation.type": name,
    }
    return attributes if queue is None else attributes | {_QUEUE: queue}


def _describe(messages: Sequence[tuple[str, str | None]]) -> _Attributes:
    """Return the attributes for the partitions and ids of messages. They have too many values for metrics."""
    attributes: _Attributes = {}
    partition, id = messages[0]
    if all(other == partition for other, _ in messages):
        attributes["messaging.destination.partition.id"] = partition
    if len(messages) > 1:
        attributes["messaging.batch.message_count"] = len(messages)
    elif id:
        attributes["messaging.message.id"] = id
    return attributes


def _extract(propagator: TextMapPropagator, headers: Mapping[str, str]) -> context.Context:
    """Return the context in the headers, with nothing of the current one."""
    return propagator.extract(headers, context.Context()) if headers else context.Context()


def _link(origin: context.Context) -> trace.Link | None:
    span = trace.get_current_span(origin).get_span_context()
    return trace.Link(span) if span.is_valid else None


@contextlib.contextmanager
def _observe(span: trace.Span, parent: context.Context, record: Callable[[float, _Attributes], None]) -> Iterator[None]:
    """Make span current, and end it with the block. record receives the duration and the attributes of a failure."""
    outcome: _Attributes = {}
    token, started = context.attach(trace.set_span_in_context(span, parent)), time.monotonic()
    try:
        yield
    except Postpone:
        raise
    except BaseException as error:  # a canceled handler has failed too
        outcome["error.type"] = _type_name(type(error))
        span.set_attributes(outcome)
        span.set_status(trace.StatusCode.ERROR, str(error))
        span.record_exception(error)
        raise
    finally:
        record(time.monotonic() - started, outcome)
        context.detach(token)
        span.end()


def _type_name(kind: type) -> str:
    module = "regent" if kind.__module__.startswith("regent._") else kind.__module__
    return kind.__qualname__ if module == "builtins" else f"{module}.{kind.__qualname__}"


class _Injector:
    """Adds the current context to headers, but never so that the server would reject them."""

    def __init__(self) -> None:
        self._warned = False

    def inject(self, propagator: TextMapPropagator, messages: Iterable[dict[str, str]]) -> None:
        fields: dict[str, str] = {}
        try:
            propagator.inject(fields)
        except Exception as error:  # for example, for baggage that is not valid Unicode
            self._warn(f"the propagator failed: {error!r}")
        for headers in messages:
            added = dict(fields)
            for omitted in (["baggage"], ["tracestate"], fields):
                if not added or _within_limits(headers | added):
                    break
                added = {name: value for name, value in added.items() if name not in omitted}
                self._warn(f"a message can have at most {_MAX_HEADERS} headers of {_MAX_HEADER_BYTES} bytes in all")
            headers.update(added)

    def _warn(self, reason: str) -> None:
        if not self._warned:
            self._warned = True
            _log.warning("regent: trace context or baggage left out, which is logged only once: %s", reason)


def _within_limits(headers: Mapping[str, str]) -> bool:
    size = sum(len(f"{name}{value}".encode(errors="replace")) for name, value in headers.items())
    return len(headers) <= _MAX_HEADERS and size <= _MAX_HEADER_BYTES
