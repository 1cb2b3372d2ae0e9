import { after } from './retry.js';

const SIGNALS = ['SIGINT', 'SIGTERM'] as const;

/**
 * Signals within this time count as one. A wrapper such as npm or timeout forwards a signal that the whole process
 * group has already received.
 */
const SAME_SIGNAL_MS = 200;

/** How long the application has to end a process in which handlers may still be running. */
const EXIT_MS = 5000;

type Warn = (text: string) => void;

/** Calls stop for the first SIGINT or SIGTERM, and force for the second. Returns a function that removes its listeners. */
export function watchSignals(warn: Warn, stop: () => void, force: () => void): () => void {
  let first: number | undefined;
  const listener = () => {
    if (first === undefined) {
      first = performance.now();
      stop();
      warn('stopping; a second signal cancels the running handlers');
    } else if (performance.now() - first > SAME_SIGNAL_MS) {
      exitSoon(warn);
      force();
    }
  };
  for (const name of SIGNALS) process.on(name, listener);
  return () => SIGNALS.forEach((name) => process.off(name, listener));
}

/** Ends the process unless the application does. The sockets and timers of a handler would keep it alive. */
export function exitSoon(warn: Warn): void {
  after(EXIT_MS, () => {
    warn('the process has not ended after its worker, exiting');
    process.exit(1);
  });
}
