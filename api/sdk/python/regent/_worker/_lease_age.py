"""Tells whether a lease may have expired."""

import time
from typing import NamedTuple


class Instant(NamedTuple):
    """A reading of both clocks.

    The monotonic one may stand still while the machine is suspended, and the wall clock can be set back, so neither
    alone can tell that little time has passed.
    """

    monotonic: float
    wall: float

    @staticmethod
    def now() -> Instant:
        return Instant(time.monotonic(), time.time())

    def plus(self, seconds: float) -> Instant:
        return Instant(self.monotonic + seconds, self.wall + seconds)

    def age(self) -> float:
        """Return the time since then by the clock that has advanced more."""
        return max(time.monotonic() - self.monotonic, time.time() - self.wall)


def may_expire(renewed: Instant, lease_seconds: int) -> bool:
    """Report whether a lease that was granted or renewed at some time must be renewed before a call can start.

    Once a lease has expired, its messages can be canceled or be running elsewhere. The worker cannot compare its clock
    with the database's, but it knows that the lease was granted or renewed after it sent the request. A call therefore
    starts only within three quarters of the lease time from then. Regular renewals keep a lease much younger.
    """
    (monotonic, wall), most = renewed, lease_seconds * 0.75  # this runs for each call, so it avoids the method age
    return time.monotonic() - monotonic >= most or time.time() - wall >= most
