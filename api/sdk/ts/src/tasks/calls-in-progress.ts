import { AsyncLocalStorage } from 'node:async_hooks';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { EntryKey } from './journal.js';

/** Has the latest of the waits that are served one after the other. */
interface Line {
  lastWait?: Promise<unknown>;
}

/** A step, wait or spawn that has begun. */
export interface Call extends Line {
  key: EntryKey;
  /** The spawn whose generator has made the call. */
  spawn?: Call;
}

const currentSpawn = new AsyncLocalStorage<Call>();

/** The calls of one run that have begun and not ended. A wait must be alone among them, unless it is for children. */
export class CallsInProgress implements Line {
  lastWait?: Promise<unknown>;
  private readonly all = new Set<Call>();
  private readonly waits = new Set<Call>();
  private readonly spawns = new Map<Call, Promise<unknown>>();
  private readonly steps = new Map<Call, Promise<unknown>>();
  private stepsEnding?: Promise<void>;

  /** One of the waits in progress. */
  get wait(): Call | undefined {
    return this.waits.values().next().value;
  }

  /** Begins a call, which one of the methods below must then run. It calls refuse if the call may not overlap another. */
  begin(key: EntryKey, refuse: (other: Call) => never): Call {
    const spawn = currentSpawn.getStore();
    const call = { key, spawn: spawn && this.all.has(spawn) ? spawn : undefined };
    for (const other of isWait(key) ? this.all : this.waits) {
      if (!isInside(call, other) && !admits(call, other) && !admits(other, call)) refuse(other);
    }
    this.all.add(call);
    if (isWait(key)) this.waits.add(call);
    return call;
  }

  private async run<R>(call: Call, body: () => Promise<R>): Promise<R> {
    try {
      return await body();
    } finally {
      for (const calls of [this.all, this.waits, this.spawns, this.steps]) calls.delete(call);
    }
  }

  runStep<R>(call: Call, body: () => Promise<R>): Promise<R> {
    const result = this.run(call, body);
    this.steps.set(call, result);
    return result;
  }

  /** Resolves, for all callers at once, when no step is running and the function has received the results of the last ones. */
  stepsEnded(): Promise<void> {
    return (this.stepsEnding ??= (async () => {
      do await Promise.allSettled(this.steps.values()).then(() => nextTurn());
      while (this.steps.size > 0);
      this.stepsEnding = undefined;
    })());
  }

  runSpawn(call: Call, body: () => Promise<void>): Promise<void> {
    const result = this.run(call, () => currentSpawn.run(call, body));
    this.spawns.set(call, result);
    return result;
  }

  /**
   * Serves a wait after the earlier ones and the running spawns. An error is held back until the later waits have been served too,
   * because Promise.all would pass it to a handler that could make no call beside them.
   */
  async runWait<R>(call: Call, body: () => Promise<R>): Promise<R> {
    const line = call.spawn ?? this;
    const result = this.run(call, async () => {
      await line.lastWait;
      while (!call.spawn && this.spawns.size > 0) await Promise.allSettled(this.spawns.values());
      return body();
    });
    line.lastWait = result.catch(() => {});
    try {
      return await result;
    } catch (error) {
      for (let served; served !== line.lastWait; ) await (served = line.lastWait);
      throw error;
    }
  }
}

export function isWait({ kind }: EntryKey): boolean {
  return kind !== 'step' && kind !== 'spawn';
}

function isInside(call: Call, other: Call): boolean {
  return call.spawn !== undefined && (call.spawn === other || isInside(call.spawn, other));
}

/** A wait for children may overlap others of its kind, and spawns with the calls of their generators. */
function admits(wait: Call, other: Call): boolean {
  return wait.key.kind === 'child_wait' && (['child_wait', 'spawn'].includes(other.key.kind) || (other.spawn !== undefined && other.spawn !== wait.spawn));
}
