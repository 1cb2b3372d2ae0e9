import type { AckItem, PoppedMessage } from './gen/types.gen.js';

/** One popped batch, which belongs to a single partition. Times are those of performance.now. */
export class Lease {
  readonly id: string;
  readonly partition: string;
  /**
   * False if a transaction id occurs twice. The batch cannot then be acknowledged in parts, because a retried ack of
   * the first occurrence would complete the second.
   */
  readonly distinct: boolean;
  /** Whether the first message has been delivered before, and so may have crashed a consumer. */
  readonly redelivered: boolean;

  /** An expiry would count toward the queue's maxDeliveries: the lease was not taken ahead, or it has been extended. */
  counts: boolean;
  holdsSlot = false;
  /** The number of messages whose handler has succeeded. */
  completed = 0;
  /** No further handler will run. */
  finished = false;
  /** The ack for the first message that is not completed, if the lease ends early. */
  ending?: AckItem;
  /** The lease is lost or an ack has failed. Nothing more is started or sent. */
  abandoned = false;
  /** A later lease has shown all these messages to be done. */
  superseded = false;
  /** The handler commits the acks of the messages that it completes. */
  selfAcked = false;
  /** The number of messages up to the last one that the handler has acknowledged in a transaction, which may roll back. */
  ownAcks = 0;

  /** The number of completed messages that have been put in a request. */
  sent = 0;
  /** There may be more to send. */
  due = false;
  /** A request is in flight. */
  sending = false;
  /** Called when nothing is due or in flight. */
  answered?: () => void;

  renewed: number;
  renewing = false;
  /** What the renewer has seen of the current handler, and the running time at which the next warning is due. */
  watch?: { index: number; since: number; limitMs: number };

  constructor(
    readonly messages: PoppedMessage[],
    /** The server marked the response with separateLeases, and so accepts acks by offset. */
    readonly separate: boolean,
    /** The pop had leaseAhead, so the lease may wait for a slot. */
    readonly ahead: boolean,
    readonly received: number,
  ) {
    this.id = messages[0].leaseId;
    this.partition = messages[0].partitionId;
    this.distinct = messages.length === 1 || new Set(messages.map((m) => m.transactionId)).size === messages.length;
    this.redelivered = messages[0].deliveryAttempt > 1;
    this.counts = !ahead;
    this.renewed = received;
  }

  /** Reports whether this lease begins after the end of an earlier lease of its partition. */
  follows(earlier: Lease): boolean {
    return (this.messages[0].offset ?? -Infinity) > (earlier.messages.at(-1)?.offset ?? Infinity);
  }
}
