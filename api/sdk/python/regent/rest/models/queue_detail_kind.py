from enum import StrEnum


class QueueDetailKind(StrEnum):
    LOG = "log"
    TASK = "task"
    UNDECIDED = "undecided"

    def __str__(self) -> str:
        return str(self.value)
