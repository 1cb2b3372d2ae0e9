/**
 * OpenTelemetry traces and metrics that follow the messaging conventions. This module is regent-client/otel, and the
 * only one that needs the package @opentelemetry/api.
 */
import {
  context, defaultTextMapGetter, isSpanContextValid, metrics, propagation, ROOT_CONTEXT, SpanKind, SpanStatusCode, trace,
  type Attributes, type Context, type Link, type Meter, type MeterProvider, type Span, type TextMapPropagator, type TracerProvider,
} from '@opentelemetry/api';
import { errorText, errorType } from './core/errors.js';
import type { HandlerMiddleware, PushMiddleware } from './core/middleware.js';
import { Postpone } from './core/outcome.js';
import type { MessageHeaders } from './core/types.js';
import { Injector } from './otel-headers.js';

/** The providers and the propagator default to the global ones, even if those are registered later. */
export interface TelemetryOptions {
  tracerProvider?: TracerProvider;
  meterProvider?: MeterProvider;
  propagator?: TextMapPropagator;
  /** Receives the warning that a trace context did not fit into a message's headers. Default console. */
  logger?: { warn(text: string): void };
}

const SCOPE = 'regent';
const QUEUE = 'messaging.destination.name';
/** The buckets that the conventions recommend. */
const SECONDS = { unit: 's', advice: { explicitBucketBoundaries: [0.005, 0.01, 0.025, 0.05, 0.075, 0.1, 0.25, 0.5, 0.75, 1, 2.5, 5, 7.5, 10] } };

/**
 * Returns middleware that makes a span for each push and puts its context into the headers of the messages. A message
 * that already has a trace context keeps it, and the span links to it. List it last, so that it can keep the headers
 * of all middleware within the server's limits.
 */
export function pushMiddleware(options: TelemetryOptions = {}): PushMiddleware {
  const { tracerProvider = trace, propagator = propagation, logger = console } = options;
  const injector = new Injector(propagator, logger);
  const instruments = lazily(options, (meter) => ({
    sent: meter.createCounter('messaging.client.sent.messages', { unit: '{message}', description: 'Messages that were to be sent.' }),
    duration: meter.createHistogram('messaging.client.operation.duration', { ...SECONDS, description: 'The duration of a push, with its retries.' }),
  }));
  return (messages, next) => {
    const counts = new Map<string, number>();
    for (const { queue } of messages) counts.set(queue, (counts.get(queue) ?? 0) + 1);
    const queue = counts.size === 1 ? messages[0].queue : undefined;
    const common = operation('send', queue);
    const own = messages.map((m) => linksTo(extract(propagator, m.headers)));
    const span = tracerProvider.getTracer(SCOPE).startSpan(queue === undefined ? 'send' : `send ${queue}`, {
      kind: SpanKind.PRODUCER,
      attributes: { ...common, ...describe(messages.map((m) => m.partition || 'Default'), messages[0].id) },
      links: own.flat(),
    });
    const active = trace.setSpan(context.active(), span);
    injector.inject(active, messages.filter((_, i) => own[i].length === 0));
    return observe(span, active, next, (seconds, outcome) => {
      const { sent, duration } = instruments();
      duration.record(seconds, { ...common, ...outcome });
      for (const [name, count] of counts) sent.add(count, { ...common, ...outcome, [QUEUE]: name });
    });
  };
}

/**
 * Returns middleware that runs each call of a handler in a span. The span of one message continues that message's
 * trace. The span of several starts a trace and links to each.
 */
export function handlerMiddleware(options: TelemetryOptions = {}): HandlerMiddleware {
  const { tracerProvider = trace, propagator = propagation } = options;
  const instruments = lazily(options, (meter) => ({
    consumed: meter.createCounter('messaging.client.consumed.messages', { unit: '{message}', description: 'Messages given to a handler.' }),
    duration: meter.createHistogram('messaging.process.duration', { ...SECONDS, description: 'The duration of a call of a handler.' }),
  }));
  return ({ queue, group, messages, attempt }, next) => {
    const common = { ...operation('process', queue), ...(group && { 'messaging.consumer.group.name': group }) };
    const origins = messages.map((m) => extract(propagator, m.headers));
    const parent = origins.length === 1 ? origins[0] : ROOT_CONTEXT;
    const span = tracerProvider.getTracer(SCOPE).startSpan(`process ${queue}`, {
      kind: SpanKind.CONSUMER,
      attributes: { ...common, ...describe(messages.map((m) => m.partition), messages[0].transactionId), 'messaging.regent.attempt': attempt },
      links: origins.flatMap(linksTo),
    }, parent);
    const { consumed, duration } = instruments();
    consumed.add(messages.length, common);
    return observe(span, trace.setSpan(parent, span), next, (seconds, outcome) => duration.record(seconds, { ...common, ...outcome }));
  };
}

/** Returns a getter of instruments. Unlike a tracer, a meter from before the registration of a provider never records. */
function lazily<I>(options: TelemetryOptions, create: (meter: Meter) => I): () => I {
  let current: { provider: MeterProvider; instruments: I } | undefined;
  return () => {
    const provider = options.meterProvider ?? metrics.getMeterProvider();
    if (current?.provider !== provider) current = { provider, instruments: create(provider.getMeter(SCOPE)) };
    return current.instruments;
  };
}

/** Returns the attributes that spans and metrics share. */
function operation(name: string, queue: string | undefined): Attributes {
  return { 'messaging.system': 'regent', 'messaging.operation.name': name, 'messaging.operation.type': name, ...(queue !== undefined && { [QUEUE]: queue }) };
}

/** Returns the attributes that have too many values for metrics. There is one partition for each message. */
function describe(partitions: string[], firstId: string | undefined): Attributes {
  return {
    'messaging.destination.partition.id': partitions.every((name) => name === partitions[0]) ? partitions[0] : undefined,
    ...(partitions.length > 1 ? { 'messaging.batch.message_count': partitions.length } : { 'messaging.message.id': firstId }),
  };
}

/** Returns the context in the headers, with nothing of the active one. */
function extract(propagator: TextMapPropagator, headers: MessageHeaders = {}): Context {
  return propagator.extract(ROOT_CONTEXT, headers, defaultTextMapGetter);
}

function linksTo(origin: Context): Link[] {
  const spanContext = trace.getSpanContext(origin);
  return spanContext && isSpanContextValid(spanContext) ? [{ context: spanContext }] : [];
}

/** Calls next in a context and then ends the span. record receives the duration, and the attributes of a failure. */
async function observe(span: Span, active: Context, next: () => Promise<void>, record: (seconds: number, outcome: Attributes) => void): Promise<void> {
  const started = performance.now();
  const outcome: Attributes = {};
  try {
    await context.with(active, next);
  } catch (error) {
    if (!(error instanceof Postpone)) {
      outcome['error.type'] = error instanceof Error ? errorType(error) : '_OTHER';
      span.setAttributes(outcome).setStatus({ code: SpanStatusCode.ERROR, message: errorText(error) });
      if (error instanceof Error) span.recordException(error);
    }
    throw error;
  } finally {
    record((performance.now() - started) / 1000, outcome);
    span.end();
  }
}
