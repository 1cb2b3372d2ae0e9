import { errorText, errorType } from '../core/errors.js';

/**
 * Leaves the function of a job that has to wait, or whose step will be retried. The run ends even if the function catches it,
 * and every further step, wait or spawn of this run throws it again.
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
