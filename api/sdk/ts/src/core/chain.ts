import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Delivery, HandlerMiddleware, Outgoing, PushMiddleware } from './middleware.js';

type Step = () => Promise<void>;
type Report = (error: unknown) => void;

/**
 * Calls send inside the layers, and resolves only if it has succeeded. A layer can fail the push at any time, and can
 * repeat it after a failure.
 */
export async function chainPush([layer, ...inner]: readonly PushMiddleware[], messages: readonly Outgoing[], send: Step): Promise<void> {
  if (!layer) return send();
  const proceed = () => chainPush(inner, messages, send);
  let sent: Promise<void> | undefined;
  let ended = false;
  try {
    await layer(messages, () => {
      if (ended) return new Watched(Promise.reject(new Error('push middleware called next after it had ended')));
      return new Watched((sent = sent?.catch(proceed) ?? proceed()));
    });
  } finally {
    ended = true;
  }
  if (!sent) throw new Error('push middleware ended without calling next, so nothing was sent');
  await sent;
}

/**
 * Calls handle inside the layers. A layer's outcome replaces a failure only if the layer has waited for that failure
 * and caught it. In any case the result waits for the handler, so that the partition stays in order.
 *
 * A layer that returns without calling next has skipped the handler. If it calls next after all, nothing else will
 * handle the message, so the handler runs, and report receives the mistake and any failure.
 */
export function chainHandler(layers: readonly HandlerMiddleware[], delivery: Delivery, handle: Step, report: Report): Promise<void> {
  return layers.reduceRight<Step>((proceed, layer) => () => runLayer(layer, delivery, proceed, report), handle)();
}

async function runLayer(layer: HandlerMiddleware, delivery: Delivery, proceed: Step, report: Report): Promise<void> {
  const promises: Watched<unknown>[] = [];
  let state: 'running' | 'ended' | 'skipped' = 'running';
  let missed: Failure | undefined;

  async function fail(error: unknown): Promise<never> {
    await nextTurn(); // a layer that does not wait has then ended, even if the handler has failed at once
    if (state !== 'running') missed ??= { error };
    throw error;
  }

  function next(): Promise<void> {
    if (state === 'running') return new Watched(proceed().catch(fail), promises);
    const mistake = new Error('handler middleware called next after it had ended; it must return or await that call');
    report(mistake);
    const call = state === 'skipped' ? proceed().catch(report) : Promise.reject(mistake);
    state = 'ended';
    return new Watched(call);
  }

  try {
    await layer(delivery, next);
    if (promises.length === 0) state = 'skipped';
  } finally {
    if (state === 'running') state = 'ended';
    for (const promise of promises) await promise.settled;
  }
  const failure = missed ?? promises.find((promise) => promise.unhandled)?.unhandled;
  if (failure) throw failure.error;
}

interface Failure {
  error: unknown;
}

/** A promise that is given to the application, or one derived from it. It records an unhandled rejection instead of ending the process. */
export class Watched<T> extends Promise<T> {
  static override readonly [Symbol.species] = Promise;
  readonly settled: Promise<void>;
  private failure?: Failure;
  private followed = false;

  /** It adds itself and each derived promise to all. */
  constructor(
    source: Promise<T>,
    private readonly all: Watched<unknown>[] = [],
  ) {
    let resolve!: (value: T) => void;
    let reject!: (error: unknown) => void;
    super((...functions) => ([resolve, reject] = functions));
    this.settled = source.then(resolve, (error: unknown) => {
      this.failure = { error };
      void super.then(undefined, () => {});
      reject(error);
    });
    all.push(this);
  }

  get unhandled(): Failure | undefined {
    return this.followed ? undefined : this.failure;
  }

  /** catch, finally and await call this too. */
  override then<A = T, B = never>(
    onValue?: ((value: T) => A | PromiseLike<A>) | null,
    onError?: ((error: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    this.followed = true;
    return new Watched(super.then(onValue, onError), this.all);
  }
}
