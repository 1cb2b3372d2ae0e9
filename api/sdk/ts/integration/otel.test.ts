// regent-client/otel with the OpenTelemetry SDK. Runs against the server at REGENT_URL and its database at DATABASE_URL.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { test } from 'node:test';
import { context, createTraceState, metrics, propagation, ROOT_CONTEXT, SpanKind, SpanStatusCode, trace } from '@opentelemetry/api';
import { AsyncLocalStorageContextManager } from '@opentelemetry/context-async-hooks';
import { CompositePropagator, W3CBaggagePropagator, W3CTraceContextPropagator } from '@opentelemetry/core';
import { MeterProvider, MetricReader } from '@opentelemetry/sdk-metrics';
import { InMemorySpanExporter, SimpleSpanProcessor, TracerProvider, type ReadableSpan } from '@opentelemetry/sdk-trace';
import pg from 'pg';
import { Batcher, Postpone, Regent, Transaction, type ConsumeHandler, type MessageHeaders } from 'regent-client';
import { handlerMiddleware, pushMiddleware, type TelemetryOptions } from 'regent-client/otel';
import { drain, drainBatch, pushed } from 'regent-client/testing';
import { waitsFor, working } from './support.js';

class Reader extends MetricReader {
  protected async onForceFlush() {}
  protected async onShutdown() {}

  /** Returns the attributes and the sum or count of a metric's series for one queue. */
  async series(name: string, queue: string): Promise<[object, number][]> {
    const { scopeMetrics } = (await this.collect()).resourceMetrics;
    const metric = scopeMetrics.find((s) => s.scope.name === 'regent')?.metrics.find((m) => m.descriptor.name === name);
    return [...(metric?.dataPoints ?? [])]
      .filter((point) => point.attributes['messaging.destination.name'] === queue)
      .map(({ attributes, value }) => [attributes, typeof value === 'number' ? value : value.count]);
  }
}

const url = process.env.REGENT_URL ?? '';
const traced = (options?: TelemetryOptions) => new Regent(url, { pushMiddleware: [pushMiddleware(options)], handlerMiddleware: [handlerMiddleware(options)] });
const plain = new Regent(url);
const regent = traced();
const quiet = { logger: { warn() {} }, onError() {} };

await test('without an SDK, messages get no headers', async () => {
  const queue = randomUUID();
  await regent.push(queue, { value: 1 });
  assert.equal(await drain(regent, queue, (m) => assert.equal(m.headers, undefined)), 1);
});

// The client already exists and has been used.
const exporter = new InMemorySpanExporter();
context.setGlobalContextManager(new AsyncLocalStorageContextManager());
propagation.setGlobalPropagator(new CompositePropagator({ propagators: [new W3CTraceContextPropagator(), new W3CBaggagePropagator()] }));
trace.setGlobalTracerProvider(new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] }));
const reader = new Reader();
metrics.setGlobalMeterProvider(new MeterProvider({ readers: [reader] }));

const spans = (name: string) => exporter.getFinishedSpans().filter((span) => span.name === name);
const spanId = (span: ReadableSpan) => span.spanContext().spanId;
const traceparent = (span: ReadableSpan) => `00-${span.spanContext().traceId}-${spanId(span)}-01`;
const linked = (span: ReadableSpan) => span.links.map((link) => link.context.spanId);
const common = (operation: string, queue: string) => (
  { 'messaging.system': 'regent', 'messaging.operation.name': operation, 'messaging.operation.type': operation, 'messaging.destination.name': queue });

/** Runs work in a new trace, and returns the id of its span. */
function inSpan(work: () => Promise<unknown>): Promise<string> {
  return trace.getTracer('test').startActiveSpan('request', async (span) => {
    await work();
    return span.spanContext().spanId;
  });
}

const withBaggage = (value: string, parent = context.active()) => propagation.setBaggage(parent, propagation.createBaggage({ user: { value } }));

await test('a handler continues the trace of its push, with the baggage', async () => {
  const queue = randomUUID();
  const request = await context.with(withBaggage('ada'), () => inSpan(() => regent.push(queue, { value: 1, partition: 'p', id: 'a' })));
  let active;
  await inSpan(() => drain(regent, queue, async () => {
    await new Promise(setImmediate);
    active = [trace.getActiveSpan()?.spanContext().spanId, propagation.getActiveBaggage()?.getEntry('user')?.value];
  }, { group: 'g' }));

  const [[send], [handle]] = [spans(`send ${queue}`), spans(`process ${queue}`)];
  const identity = { 'messaging.destination.partition.id': 'p', 'messaging.message.id': 'a' };
  const processing = { ...common('process', queue), 'messaging.consumer.group.name': 'g' };
  assert.deepEqual([send.kind, send.instrumentationScope.name, send.parentSpanContext?.spanId], [SpanKind.PRODUCER, 'regent', request]);
  assert.deepEqual(send.attributes, { ...common('send', queue), ...identity });
  assert.deepEqual([handle.kind, handle.parentSpanContext?.spanId, linked(handle)], [SpanKind.CONSUMER, spanId(send), [spanId(send)]]);
  assert.equal(handle.spanContext().traceId, send.spanContext().traceId);
  assert.deepEqual(handle.attributes, { ...processing, ...identity, 'messaging.regent.attempt': 1 });
  assert.deepEqual(active, [spanId(handle), 'ada']);
  assert.deepEqual(await reader.series('messaging.client.sent.messages', queue), [[common('send', queue), 1]]);
  assert.deepEqual(await reader.series('messaging.client.operation.duration', queue), [[common('send', queue), 1]]);
  assert.deepEqual(await reader.series('messaging.client.consumed.messages', queue), [[processing, 1]]);
  assert.deepEqual(await reader.series('messaging.process.duration', queue), [[processing, 1]]);
});

await test('every way to send carries the context of its caller', async (t) => {
  const queue = randomUUID();
  const client = new pg.Client(process.env.DATABASE_URL);
  await client.connect();
  t.after(() => client.end());
  const batcher = new Batcher(regent, queue);
  await client.query('BEGIN');
  const requests = await Promise.all([
    () => batcher.push({ value: 0 }),
    () => batcher.push({ value: 1 }),
    () => regent.timers(queue).schedule('a', 2, { delayMs: 0 }),
    () => regent.commit(new Transaction().push(queue, { value: 3 })),
    () => regent.commit(new Transaction().schedule(queue, 'b', 4, { delayMs: 0 })),
  ].map(inSpan));
  requests.push(await inSpan(() => regent.within(client).push(queue, { value: 5 })));
  requests.push(await inSpan(() => regent.within(client).schedule(queue, 'c', 6, { delayMs: 0 })));
  await client.query('COMMIT');

  const stop = new AbortController();
  const parents = new Map<number, string | undefined>();
  await plain.consume<number>(queue, { signal: stop.signal }, (m) => {
    parents.set(m.value, spans(`send ${queue}`).find((span) => traceparent(span) === m.headers?.traceparent)?.parentSpanContext?.spanId);
    if (parents.size === requests.length) stop.abort();
  });
  assert.deepEqual(parents, new Map(requests.entries()));
});

await test('a push to several queues keeps a context that a message already has', async () => {
  const [a, b] = [randomUUID(), randomUUID()];
  const own = { traceparent: `00-${'1'.repeat(32)}-${'2'.repeat(16)}-01` };
  await regent.commit(new Transaction().push(a, { value: 1, headers: own }, { value: 2, headers: { traceparent: 'invalid' } }).push(b, { value: 3, partition: 'p' }));
  const [send] = spans('send');
  assert.deepEqual(send.attributes, { 'messaging.system': 'regent', 'messaging.operation.name': 'send', 'messaging.operation.type': 'send', 'messaging.batch.message_count': 3 });
  assert.deepEqual(linked(send), ['2'.repeat(16)]);
  assert.deepEqual((await pushed(plain, a)).map((m) => m.headers), [own, { traceparent: traceparent(send) }]);
  assert.deepEqual(await reader.series('messaging.client.sent.messages', a), [[common('send', a), 2]]);
});

await test('a batch and a message without a context start new traces', async () => {
  const queue = randomUUID();
  await plain.push(queue, { value: 0 });
  await inSpan(() => drain(regent, queue, () => {}));
  for (const value of [1, 2]) await regent.push(queue, { value });
  await inSpan(() => drainBatch(regent, queue, () => {}));
  const [single, batch] = spans(`process ${queue}`);
  assert.deepEqual([single.parentSpanContext, linked(single)], [undefined, []]);
  assert.deepEqual([batch.parentSpanContext, linked(batch)], [undefined, spans(`send ${queue}`).map(spanId)]);
  assert.deepEqual(batch.attributes, {
    ...common('process', queue), 'messaging.destination.partition.id': 'Default', 'messaging.batch.message_count': 2, 'messaging.regent.attempt': 1,
  });
});

await test('a failure is an error and a postponement is not', async () => {
  const queue = randomUUID();
  class Declined extends Error {}
  const outcomes = [new Declined('no funds'), new Postpone(0)];
  const handle: ConsumeHandler<unknown> = () => {
    const outcome = outcomes.shift();
    if (outcome) throw outcome;
  };
  await plain.push(queue, { value: 1 });
  await drain(regent, queue, handle, quiet);
  assert.deepEqual(spans(`process ${queue}`).map((s) => [s.status.code, s.attributes['error.type'], s.attributes['messaging.regent.attempt']]),
    [[SpanStatusCode.ERROR, 'Declined', 1], [SpanStatusCode.UNSET, undefined, 2], [SpanStatusCode.UNSET, undefined, 2]]);
  assert.deepEqual(await reader.series('messaging.process.duration', queue),
    [[{ ...common('process', queue), 'error.type': 'Declined' }, 1], [common('process', queue), 2]]);

  await assert.rejects(regent.push(queue, { value: 1, headers: { '': 'no name' } }), { status: 400 });
  assert.deepEqual(spans(`send ${queue}`).map((s) => [s.status.code, s.attributes['error.type']]), [[SpanStatusCode.ERROR, 'RegentError']]);
});

await test('what does not fit into the headers is left out, with one warning', async () => {
  const queue = randomUUID();
  const warnings: string[] = [];
  const client = traced({ logger: { warn: (text) => warnings.push(text) } });
  const remote = trace.setSpanContext(ROOT_CONTEXT, { traceId: '1'.repeat(32), spanId: '2'.repeat(16), traceFlags: 1, traceState: createTraceState('k=v') });
  const many = (n: number): MessageHeaders => Object.fromEntries(Array.from({ length: n }, (_, i) => [`h${i}`, '']));
  // A traceparent takes 66 bytes with its name, and é takes two.
  const large = (free: number): MessageHeaders => ({ h0: 'é'.repeat((16_382 - free) / 2) });
  const headers = [many(125), many(126), many(127), many(128), large(66), large(64)];
  await context.with(withBaggage('ada', remote), () => client.push(queue, ...headers.map((h) => ({ value: 1, headers: h }))));
  await context.with(withBaggage('\ud800', remote), () => client.push(queue, { value: 1 }));
  assert.deepEqual((await pushed(plain, queue)).map((m) => Object.keys(m.headers ?? {}).filter((name) => !name.startsWith('h')).sort().join()),
    ['baggage,traceparent,tracestate', 'traceparent,tracestate', 'traceparent', '', 'traceparent', '', 'traceparent,tracestate']);
  assert.equal(warnings.length, 1);
});

await test('given providers and a propagator replace the global ones', async () => {
  const queue = randomUUID();
  const [ownExporter, ownReader] = [new InMemorySpanExporter(), new Reader()];
  const client = traced({
    tracerProvider: new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter: ownExporter })] }),
    meterProvider: new MeterProvider({ readers: [ownReader] }),
    propagator: { inject: (_, carrier, setter) => setter.set(carrier, 'own', 'yes'), extract: (parent) => parent, fields: () => ['own'] },
  });
  await client.push(queue, { value: 1 });
  await drain(client, queue, (m) => assert.deepEqual(m.headers, { own: 'yes' }));
  assert.deepEqual(ownExporter.getFinishedSpans().map((span) => span.name), [`send ${queue}`, `process ${queue}`]);
  assert.deepEqual([spans(`send ${queue}`), await reader.series('messaging.client.sent.messages', queue)], [[], []]);
  assert.equal((await ownReader.series('messaging.client.sent.messages', queue)).length, 1);
});

await test('the runs of a job with steps and its children make one trace, in which a wait is no error', async () => {
  const own = traced();
  const child = own.task(randomUUID(), {}, () => {});
  const task = own.task(randomUUID(), { steps: true }, async (_: void, message) => {
    await message.waitForSignal('go');
    await (await child.spawn(message, 'one', undefined)).wait();
  });
  await working(own, async () => {
    const job = await task.enqueue();
    await waitsFor(job, 'go');
    await job.sendSignal('go');
    await job.wait();
  });
  const found = [task, child].flatMap(({ name }) => [spans(`send ${name}`), spans(`process ${name}`)]);
  assert.deepEqual(found.map(({ length }) => Math.min(length, 2)), [1, 2, 1, 1]);
  assert.equal(new Set(found.flat().map((span) => span.spanContext().traceId)).size, 1);
  assert.deepEqual(found.flat().filter((span) => span.status.code === SpanStatusCode.ERROR || span.events.length > 0), []);
});
