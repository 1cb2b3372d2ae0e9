/**
 * A reading of both clocks. The monotonic one may stand still while the machine is suspended, and the wall clock can be
 * set back, so neither alone can tell that little time has passed.
 */
export class Instant {
  constructor(
    readonly monotonic = performance.now(),
    readonly wall = Date.now(),
  ) {}

  plus(ms: number): Instant {
    return new Instant(this.monotonic + ms, this.wall + ms);
  }

  /** The time since then by the clock that has advanced more. */
  get ageMs(): number {
    return Math.max(performance.now() - this.monotonic, Date.now() - this.wall);
  }
}

/**
 * Reports whether a lease that was granted or renewed at some time must be renewed before a call can start.
 *
 * Once a lease has expired, its messages can be canceled or be running elsewhere. The worker cannot compare its clock
 * with the database's, but it knows that the lease was granted or renewed after it sent the request. A call therefore
 * starts only within three quarters of the lease time from then. Regular renewals keep a lease much younger.
 */
export function mayExpire(renewed: Instant, leaseSeconds: number): boolean {
  return renewed.ageMs >= leaseSeconds * 750;
}
