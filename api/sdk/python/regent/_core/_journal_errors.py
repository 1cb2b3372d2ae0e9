"""The errors that steps and waits raise in the function of a task."""

from ._types import DeadLetter


class Suspended(BaseException):
    """Leaves the function of a task with steps, whose job is then postponed. Catching it does not prevent that."""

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
    """Raised in place of the error of a step that failed in an earlier run, after which the job reached a wait."""

    __module__ = "regent"

    error: str
    """The type and the text of that error."""

    def __init__(self, text: str, name: str, error: str):
        super().__init__(text, name, error)
        self.error = error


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
