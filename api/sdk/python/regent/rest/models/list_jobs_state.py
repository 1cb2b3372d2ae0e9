from enum import StrEnum


class ListJobsState(StrEnum):
    CANCELED = "canceled"
    COMPLETED = "completed"
    DEAD_LETTER = "dead_letter"
    PENDING = "pending"
    RETRYING = "retrying"
    RUNNING = "running"

    def __str__(self) -> str:
        return str(self.value)
