/**
 * Leaves the function of a job that has to wait. The worker postpones the job even if the function catches it, and every
 * further step, wait or spawn of this run throws it again.
 */
export class Suspended extends Error {
  override name = 'Suspended';
}

/** Thrown in a replay by a step that failed before the job reached a wait. If it is not caught, the job becomes a dead letter. */
export class StepFailed extends Error {
  override name = 'StepFailed';

  constructor(
    /** The name of the step. */
    readonly step: string,
    error: string,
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

/** Reports whether an error comes from the journal, so that a retry would repeat it. */
export function isRecorded(error: unknown): boolean {
  return [StepFailed, SignalTimeout, ChildTimeout, ChildFailed].some((type) => error instanceof type);
}
