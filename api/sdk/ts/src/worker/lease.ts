import type { AckItem, AckOutputItem, PoppedMessage, PopResponse } from '../gen/types.gen.js';
import type { Instant } from './lease-age.js';

// The table in the Go client's worker_states.go describes these states and their transitions.
export const LEASE_STATES = ['waiting', 'running', 'aside', 'finishing', 'finished', 'ended'] as const;
export type LeaseState = (typeof LEASE_STATES)[number];
type CallState = 'idle' | 'refused' | 'started' | 'timedOut' | 'abandoned' | 'outlived';
type AcksState = 'settled' | 'due' | 'sending' | 'dueAgain';
type HoldState = 'valid' | 'superseded' | 'dropped';

/** The result of a task, or the reason why it cannot be stored. */
export type JobOutput = Pick<AckOutputItem, 'output' | 'outputError'>;

/** The messages of a lease from start to before end. */
export interface Span {
  lease: Lease;
  start: number;
  end: number;
  attempt: number;
  /** The handler was not called, because the lease may have ended during the middleware or the validation. */
  unstarted?: boolean;
  stepRetry?: StepRetry;
}

/** The server's decision to retry a step. With afterMs, the step has its own limit, and uses none of the task's retries. */
export interface StepRetry {
  afterMs?: number;
}

/**
 * One popped batch, which belongs to a single partition. An unordered lease has the messages of one call.
 * Times are those of performance.now.
 */
export class Lease {
  readonly id: string;
  readonly partition: string;
  /** An ack affects only its own message, except for a completion by offset. */
  readonly unordered: boolean;
  /** The lease has the newest message of its partition, and stands for all before it. */
  readonly conflated: boolean;
  /**
   * Identifies the leases that must not run at the same time: those of an ordered partition, or those that begin with the
   * same unordered message.
   */
  readonly lane: string;
  /**
   * False if a transaction id occurs twice. The batch cannot then be acknowledged in parts, because a retried ack of
   * the first occurrence would complete the second.
   */
  readonly distinct: boolean;
  /** Whether the first message has been delivered before, and so may have crashed a consumer. */
  readonly redelivered: boolean;
  /** What the server asks for: singly or alone. */
  readonly handling?: string;
  /** The earliest time at which the server can have sent the lease. */
  readonly granted: number;
  readonly received = performance.now();
  /** Set once a handler has reported progress. */
  flushProgress?: () => Promise<void>;

  state: LeaseState = 'waiting';
  call: CallState = 'idle';
  acks: AcksState = 'settled';
  hold: HoldState = 'valid';

  /**
   * When the first call began. The wait for the controls before it is left out of ROTATION_MS, or a slow server would
   * reduce each lease to one call.
   */
  firstCall = 0;
  /** Its message is the suspect that may run; see Gate. */
  hasTurn = false;
  /** It holds the gate, but only until its time is up. */
  mayShare = false;
  /** The server wants it to run alone to its end. */
  exclusive = false;
  /** Aborts the signal of the current call. */
  controller?: AbortController;
  /** Whether each message has been canceled, once a cancellation is found. */
  canceled?: boolean[];
  /** While the lease is aside, this ends the wait for its handler. */
  letGo?: () => void;
  /** The number of messages whose handler has succeeded. */
  completed = 0;
  /** The results of a task by message, until their completions are put in a request. */
  outputs?: Map<number, JobOutput>;
  /** The acks for the messages that are not completed, if the lease ends early. */
  ending?: AckItem[];
  /** The number of messages up to the last one that the handler has acknowledged in a transaction, which may roll back. */
  ownAcks = 0;
  /** The number of messages whose completion has been put in a request, or committed by a stream cycle. */
  sent = 0;
  /** Called when the acks are settled. */
  answered?: () => void;

  // Only the renewer writes the remaining fields.
  /** The earliest time at which the server can have granted or last extended it. */
  renewed: Instant;
  renewing = false;
  /** What the latest renewal has told the server. */
  reportedTimeout = false;
  reportedStop = false;
  /** A renewal has offered the tokens of the messages that wait behind a slow handler. */
  offered = false;
  /** What the renewer has seen of the current handler, and the running time at which the next warning is due. */
  watch?: { index: number; since: number; limitMs: number };

  constructor(
    readonly messages: PoppedMessage[],
    popped: Partial<PopResponse>,
    /** When its pop was sent. */
    sent: Instant,
  ) {
    this.id = messages[0].leaseId;
    this.partition = messages[0].partitionId;
    this.unordered = messages[0].unordered ?? false;
    this.conflated = popped.conflation ?? false;
    this.lane = this.unordered ? `${this.partition} ${messages[0].offset}` : this.partition;
    this.distinct = messages.length === 1 || new Set(messages.map((m) => m.transactionId)).size === messages.length;
    this.redelivered = messages[0].deliveryAttempt > 1;
    this.handling = messages[0].handling;
    // The response may have been under way for long, for example while a handler blocked the event loop.
    this.granted = sent.monotonic + (popped.waitedMs ?? 0);
    this.renewed = sent.plus(popped.leasedAfterMs ?? 0);
  }

  /** Whether no further handler will run. */
  get finished(): boolean {
    return this.state === 'finishing' || this.state === 'finished' || this.state === 'ended';
  }

  /** Whether the latest call has outlived its timeout. */
  get timedOut(): boolean {
    return this.call === 'timedOut' || this.call === 'abandoned' || this.call === 'outlived';
  }

  /** Reports whether a message from start to before end is known to be canceled. */
  hasCanceled(start: number, end: number): boolean {
    return this.canceled?.slice(start, end).includes(true) ?? false;
  }

  /**
   * Reports whether message i seems to have expired while it waited in this worker, so that the database must decide again. One
   * that has just arrived has not, or a worker whose clock is ahead would release it again and again.
   */
  hasExpired(i: number): boolean {
    const expiresAt = this.messages[i].headers?.['regent-expires-at'];
    return expiresAt !== undefined && !this.messages[i].hasJournal && performance.now() - this.received >= 100 && Date.parse(expiresAt) <= Date.now();
  }

  /**
   * Reports whether message i is the first delivery of a job with an expiry, under a lease that may have ended. A renewal that
   * fails would leave it counted as the job's start, whereas a release is accepted even if it is late.
   */
  mustTakeBackStart(i: number, leaseSeconds: number): boolean {
    const { deliveryAttempt, headers } = this.messages[i];
    return deliveryAttempt === 1 && headers?.['regent-expires-at'] !== undefined && this.renewed.ageMs >= leaseSeconds * 1000;
  }

  /** Returns the number of messages in each call. */
  callSize(batches: boolean): number {
    return batches && !this.redelivered && this.handling !== 'singly' ? this.messages.length : 1;
  }

  /**
   * Reports whether this lease shows that message i of an earlier lease of its lane is finished. With conflation, a later
   * message can also be another attempt at it.
   */
  follows(earlier: Lease, i: number): boolean {
    if (this.conflated && this.redelivered) return false;
    return (this.messages[0].offset ?? -Infinity) > (earlier.messages[i].offset ?? Infinity);
  }

  /** Returns an ack for message i. The offset identifies the message even if its id occurs twice in the batch. */
  ack(i: number, status: string): AckItem {
    const { transactionId, partitionId, leaseId, offset } = this.messages[i];
    return { transactionId, partitionId, leaseId, status, offset };
  }

  /**
   * Returns the acks that release the messages from i on, without counting a delivery attempt. In an ordered lease, the
   * first implies the others.
   */
  release(i: number): AckItem[] {
    return this.messages.slice(i, this.unordered ? undefined : i + 1).map((_, k) => ({ ...this.ack(i + k, 'retry'), unstarted: true }));
  }

  /** Returns the acks that end the lease with a call from message start to before end. first is the ack for start. */
  endAt(first: AckItem, start: number, end: number): AckItem[] {
    const acks = [first];
    if (this.unordered) {
      // The call's other messages return after the same delay. A split counts no attempt, but unlike a release it keeps
      // the token of a message whose handler has run.
      const { retryAfterMs, retryAfterSeconds } = first;
      for (let i = start + 1; i < end; i++) acks.push({ ...this.ack(i, 'retry'), split: true, retryAfterMs, retryAfterSeconds });
    } else if (start < this.ownAcks && this.ownAcks < end) {
      // If the handler has committed its own ack, the server rejects the first, and this one releases the rest.
      // Otherwise the first decides, because it is for an earlier message.
      acks.push(this.ack(this.ownAcks, 'retry'));
    }
    return [...acks, ...this.release(Math.max(end, this.ownAcks))];
  }
}
