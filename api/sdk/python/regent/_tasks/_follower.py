"""Decides which requests wait, watch and emitted make. These wait in the server for news of a job."""

import math
import time
from typing import Any, NamedTuple

from .._core._exchange import Exchange, Request, members, segment
from .._core._numbers import check_numbers
from .._core._reference import require_reference
from ..rest.models.job import Job

LONGEST_WAIT = 20  # for one request, so that no proxy ends it
_FIRST_PAUSE, _MAX_PAUSE, _MAX_PAUSE_FOR_VALUES = 0.02, 1, 0.2
ENDINGS = ("completed", "dead_letter", "canceled", "unknown")


class Update(NamedTuple):
    version: object
    job: Job | None
    """The status, unless it has the version that was known."""
    page: dict[str, Any] | None = None


class Follower:
    """One call of wait, watch or emitted."""

    version: object = None
    """A server's text, or the values by which Django's client notices a change."""
    job: Job | None = None
    """The latest status."""
    outage: Exception | None = None
    """The error of the latest request."""
    has_more = False

    def __init__(self, timeout: float | None, unseen_for: float, wants_values: bool = False, after: str | None = None):
        check_numbers(timeout=timeout, unlimited=True)
        if not isinstance(after, str | None):
            raise TypeError(f"after must be the cursor of an item, which is a string, not {type(after).__name__}")
        self.timeout, self.wants_values, self.after = timeout, wants_values, after or None
        self.end = math.inf if timeout is None else time.monotonic() + timeout
        self._unseen_until = time.monotonic() + unseen_for
        self._pause = self._asked_at = 0.0

    def ask_server(self, reference: str, group: str | None, longest: float) -> Exchange[Update]:
        """Wait for at most longest seconds."""
        until = min(self.end, self._unseen_until if self.state == "unknown" else math.inf)
        wait = 0 if self.has_more else max(min(longest, until - time.monotonic()), 0)
        version = self.version if isinstance(self.version, str) else None
        params = members(consumerGroup=group or None, version=version, waitMs=math.ceil(wait * 1000))
        params |= members(emitted=self.wants_values or None, after=self.after)
        path = f"/api/v1/jobs/{segment(require_reference(reference))}/updates"
        update = yield Request(path, params=params, repeatable=True, wait=wait)
        job = Job.from_dict(update["job"]) if "job" in update else None
        return Update(update["version"], job, update.get("emitted"))

    @property
    def state(self) -> str | None:
        return self.job.state.value if self.job else None

    def accept(self, update: Update) -> None:
        page = update.page or {}
        self._pace(has_news=update.version != self.version or bool(page.get("items") or page.get("more")))
        self.version, self.job, self.outage = update.version, update.job or self.job, None
        self.after, self.has_more = page.get("cursor"), bool(page.get("more"))
        if self.state != "unknown":
            self._unseen_until = 0

    def note_outage(self, error: Exception) -> None:
        """Without a version, the next request returns at once, even if a proxy ends every wait."""
        self._pace(has_news=False)
        self.outage, self.version, self.has_more = error, None, False

    def _pace(self, has_news: bool) -> None:
        """Separate the requests that bring nothing new and do not wait, such as the queries of Django's client."""
        longest = _MAX_PAUSE_FOR_VALUES if self.wants_values else _MAX_PAUSE
        self._pause = 0 if has_news else min(max(1.5 * self._pause, _FIRST_PAUSE), longest)

    def next_delay(self) -> float:
        """Return the time until the next request."""
        now = time.monotonic()
        delay = max(min(self._asked_at + self._pause, self.end) - now, 0)
        self._asked_at = now + delay
        return delay

    def is_late(self) -> bool:
        """Report whether the timeout has passed. The values that are stored are read even then."""
        return time.monotonic() >= self.end and not self.has_more

    def is_unseen(self) -> bool:
        """Report whether the job is unknown, but may yet become visible."""
        return self.state == "unknown" and time.monotonic() < self._unseen_until

    def has_ended(self) -> bool:
        """Report whether the latest status is final. A job is not over until its result is stored."""
        if self.outage or not self.job:
            return False
        return self.state in ENDINGS and not self.job.output_pending and not self.is_unseen()
