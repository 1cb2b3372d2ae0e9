"""Decides how many leases a worker takes beyond its free slots."""

_AHEAD_TIME = 0.1  # how many seconds of work that is
_MAX_AHEAD = 800

ROTATION_TIME = 0.5
"""How many seconds a partition keeps a slot, unless the application has set a batch.

The server may serve it once more before a partition that has become ready meanwhile, which therefore waits for up to
twice this time.
"""


class Pace:
    """Estimates how many waiting leases a worker can start within _AHEAD_TIME."""

    def __init__(self, slots: int):
        self.ahead = 0
        self._slots = slots
        self._mean = 0.0  # the moving average of the time that a lease runs; 0 until one is measured

    def observe(self, elapsed: float) -> None:
        """Record the running time of one lease.

        The estimate falls at once, but rises by only one for each lease, so that a few fast handlers do not make the
        worker take a whole backlog.
        """
        mean = self._mean or elapsed
        self._mean = max(mean + (elapsed - mean) / 8, 1e-9)
        if self._mean >= _AHEAD_TIME:
            self.ahead = 0  # with any number of slots, none may become free in time
        else:
            self.ahead = min(int(self._slots * _AHEAD_TIME / self._mean), self.ahead + 1, _MAX_AHEAD)

    def ahead_with(self, slots: int) -> int:
        """Return the estimate for a worker that has only some of its slots."""
        return self.ahead and min(self.ahead, int(slots * _AHEAD_TIME / self._mean))

    @property
    def measured(self) -> bool:
        """Whether a lease has run since the latest reset."""
        return self._mean > 0

    def reset(self) -> None:
        """Stop leasing ahead until further leases have been measured."""
        self._mean, self.ahead = 0, 0
