import { constants } from 'node:os';
import { after } from '../core/retry.js';

const SIGNALS = ['SIGINT', 'SIGTERM'] as const;

/**
 * Signals within this time count as one. A wrapper such as npm or timeout forwards a signal that the whole process
 * group has already received.
 */
const SAME_SIGNAL_MS = 200;

/** How long the application has to end a process in which handlers may still be running. */
const EXIT_MS = 5000;

/** Marks the listeners of workers, in any copy of this module. */
const OURS = Symbol.for('regent-client.listener');

type Warn = (text: string) => void;
type Listener = (signal: NodeJS.Signals) => void;

/** What a worker does about signals. */
export interface SignalHandling {
  /** Called for the first signal. */
  stop(): void;
  /** Called for the second. */
  force(): void;
  warn: Warn;
  /** See RunOptions. */
  holdSignals?: boolean;
  /** Whether to end a process that goes on serving. Without tasks, a program may rely on having time to clean up. */
  endsServer: boolean;
}

/** Listens for SIGINT and SIGTERM. Returns the function to call when the worker has ended. */
export function watchSignals(handling: SignalHandling): () => void {
  const { warn, holdSignals } = handling;
  let first: { signal: NodeJS.Signals; at: number; heardByOthers: boolean } | undefined;
  const listener: Listener = (signal) => {
    if (first === undefined) {
      first = { signal, at: performance.now(), heardByOthers: process.listeners(signal).some((other) => !(OURS in other)) };
      handling.stop();
      warn('stopping; a second signal cancels the running handlers');
    } else if (performance.now() - first.at > SAME_SIGNAL_MS) {
      exitSoon(warn);
      handling.force();
    }
  };
  // It comes first, because a listener that was added with once is gone after its call.
  for (const name of SIGNALS) process.prependListener(name, Object.assign(listener, { [OURS]: true }));
  const held = holdSignals ? SIGNALS.flatMap(takeListeners) : [];
  return () => {
    for (const [name, other] of held) process.on(name, other);
    for (const name of SIGNALS) process.off(name, listener);
    if (!first) return;
    const { signal, heardByOthers } = first;
    const due = held.filter(([name]) => name === signal);
    // A listener that throws or exits must not come before the worker's result.
    for (const [, other] of due) setImmediate(other, signal);
    if (due.length === 0 && !heardByOthers) after(EXIT_MS, () => endServer(signal, handling));
  };
}

/** Removes and returns the application's listeners. */
function takeListeners(name: NodeJS.Signals): [NodeJS.Signals, Listener][] {
  const others = (process.rawListeners(name) as Listener[]).filter((other) => !(OURS in other));
  for (const other of others) process.off(name, other);
  return others.map((other) => [name, other]);
}

/** Without the worker's listener, the signal would have ended an application that has none of its own. */
function endServer(signal: NodeJS.Signals, { warn, endsServer }: SignalHandling): void {
  if (!process.getActiveResourcesInfo().includes('TCPServerWrap') || process.listenerCount(signal) > 0) return;
  if (!endsServer) return warn(`the worker has stopped after ${signal}, but the process still listens on a port; close your server when run returns`);
  warn(`the worker has stopped after ${signal}, but the process still listens on a port, exiting`);
  process.exit(128 + constants.signals[signal]);
}

/** Ends the process unless the application does. The sockets and timers of a handler would keep it alive. */
export function exitSoon(warn: Warn): void {
  after(EXIT_MS, () => {
    warn('the process has not ended after its worker, exiting');
    process.exit(1);
  });
}
