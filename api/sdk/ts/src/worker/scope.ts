import { AsyncLocalStorage, AsyncResource } from 'node:async_hooks';
import { enqueuedId, reference } from '../operations/jobs.js';
import type { Span } from './lease.js';

/** In a task's handler, has a function that returns the signal of the call, or of its step, until that has ended. */
export const currentSignal = new AsyncLocalStorage<() => AbortSignal | undefined>();

interface SentryScope {
  clearBreadcrumbs(): unknown;
  setTransactionName(name: string): unknown;
  setTags(tags: Record<string, string>): unknown;
  setContext(name: string, context: object): unknown;
}

/** The global in which Sentry, from version 8 on, keeps its state. Unlike an import, it is also found in a bundle. */
type SentryRegistry = { version?: string } & Record<string, { acs?: { withIsolationScope?<R>(run: (scope: SentryScope) => R): R } } | undefined>;

/**
 * Returns the asynchronous context of one attempt. If the application uses Sentry, it has its own scope, which names the
 * task and the job.
 */
export function attemptContext(queue: string, { lease, start, attempt }: Span): AsyncResource {
  const registry = (globalThis as { __SENTRY__?: SentryRegistry }).__SENTRY__;
  const scoped = registry?.[registry.version ?? '']?.acs?.withIsolationScope?.((scope) => {
    const { partition, transactionId, offset } = lease.messages[start];
    scope.clearBreadcrumbs();
    scope.setTransactionName(queue);
    scope.setTags({ 'regent.task': queue, 'regent.job': enqueuedId(lease.messages[start]) });
    scope.setContext('regent', { queue, reference: reference(queue, partition, transactionId, offset ?? ''), attempt });
    return new AsyncResource('regent.handler');
  });
  return scoped ?? new AsyncResource('regent.handler');
}
