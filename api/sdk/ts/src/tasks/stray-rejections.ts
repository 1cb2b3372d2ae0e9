// A recorded failure, or the abort of a suspended run's signal, can reject an async helper that the function has started and would
// have awaited later. That is an unhandled rejection, for which Node ends the process. A job that waits must not cause that.

/** The key is global, so that all copies of this module in a bundled program share one listener. */
const EXPECTED = Symbol.for('regent-client.expected-rejections');

const shared = globalThis as { [EXPECTED]?: { errors: WeakSet<object>; listener: (reason: unknown) => void } };

/** Keeps the process alive if a promise is rejected with this error or one that it has caused, and nothing handles that. */
export function expectRejections(error: unknown): void {
  if (typeof error !== 'object' || error === null) return;
  const { errors, listener } = (shared[EXPECTED] ??= { errors: new WeakSet(), listener: onUnhandled });
  errors.add(error);
  if (!process.listeners('unhandledRejection').includes(listener)) process.on('unhandledRejection', listener);
}

/** Any other rejection is repeated without this listener, so that it has the effect that the application has configured. */
function onUnhandled(reason: unknown): void {
  const isExpected = [reason, (reason as Error | undefined)?.cause].some((error) => shared[EXPECTED]?.errors.has(error as object));
  if (isExpected || process.listenerCount('unhandledRejection') > 1) return;
  process.off('unhandledRejection', onUnhandled);
  // eslint-disable-next-line @typescript-eslint/prefer-promise-reject-errors -- the reason is the application's
  void Promise.reject(reason);
}
