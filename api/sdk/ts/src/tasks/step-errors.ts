import { errorText, errorType } from '../core/errors.js';

/**
 * The reason of a message's signal when its run has ended at a wait, for the retry of a step, or because it cannot go on. The
 * function does not receive it from its calls, which never settle then.
 */
export class Suspended extends Error {
  override name = 'Suspended';
}

/** Thrown by a step that has failed for good, alike in every run. If it is not caught, the job becomes a dead letter. */
export class StepFailed extends Error {
  override name = 'StepFailed';

  constructor(
    /** The name of the step. */
    readonly step: string,
    /** Its last error, as the job's status would show it. */
    readonly error: string,
    /** The name of that error, or else of its class. A thrown value that is not an Error has none. */
    readonly errorType?: string,
  ) {
    super(`step ${JSON.stringify(step)} has failed: ${error}`);
  }
}

/** Thrown by waitForSignal after its timeout. If it is not caught, the job becomes a dead letter. */
export class SignalTimeout extends Error {
  override name = 'SignalTimeout';
}

/** Thrown by a wait for children after its timeout. They continue. If it is not caught, the job becomes a dead letter. */
export class ChildTimeout extends Error {
  override name = 'ChildTimeout';
}

/** Thrown if a child has ended without completing, or its output is lost. If it is not caught, the job becomes a dead letter. */
export class ChildFailed extends Error {
  override name = 'ChildFailed';

  constructor(
    message: string,
    /** The number of children that have completed. */
    readonly completed: number,
    /** The number that are dead letters, were canceled, have expired or have been deleted. */
    readonly failed: number,
  ) {
    super(message);
  }
}

/** Returns what a journal keeps of a step's error. */
export function describeError(error: unknown): { error: string; errorType?: string } {
  return { error: errorText(error), errorType: error instanceof Error ? errorType(error) : undefined };
}
