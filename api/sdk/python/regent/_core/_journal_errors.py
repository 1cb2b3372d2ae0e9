"""The errors that steps and waits raise in the function of a task."""

from ._types import DeadLetter


class Suspended(BaseException):
    """Leaves the function of a job that waits, or whose step will be retried. Catching it prevents neither."""

    __module__ = "regent"


class RecordedFailure(DeadLetter):
    """A failure that is in the journal. A retry would only replay it."""

    name: str
    """The name of the step, signal or spawn."""

    def __init__(self, text: str, name: str, *details: object):
        super().__init__(text, name, *details)
        self.name = name

    def __str__(self) -> str:
        return str(self.args[0])


class StepFailed(RecordedFailure):
    """Raised by a step that has failed for good, in the same way in the first run and in every replay."""

    __module__ = "regent"

    error: str
    """The step's last error, as the job's status would show it."""
    error_type: str
    """The name of that error's class, such as KeyError. It is empty if a worker of 0.8.0 has recorded the failure."""

    def __init__(self, text: str, name: str, error: str, error_type: str = ""):
        super().__init__(text, name, error, error_type)
        self.error, self.error_type = error, error_type


class ChildFailed(RecordedFailure):
    """Raised by a wait for children that have not all completed, and by results if an output is lost."""

    __module__ = "regent"

    completed: int
    failed: int
    """The number of children that are dead letters, were canceled, have expired or have been deleted."""

    def __init__(self, text: str, name: str, completed: int, failed: int):
        super().__init__(text, name, completed, failed)
        self.completed, self.failed = completed, failed


class SignalTimeout(RecordedFailure):
    """Raised by wait_for_signal if the signal has not arrived in time."""

    __module__ = "regent"

    def __init__(self, text: str, name: str):
        super().__init__(text, name)


class ChildTimeout(RecordedFailure):
    """Raised by a wait for children that have not all ended in time. They continue."""

    __module__ = "regent"

    def __init__(self, text: str, name: str):
        super().__init__(text, name)
