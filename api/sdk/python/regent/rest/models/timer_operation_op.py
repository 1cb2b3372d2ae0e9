from enum import StrEnum


class TimerOperationOp(StrEnum):
    CANCEL = "cancel"
    RESCHEDULE = "reschedule"
    SCHEDULE = "schedule"

    def __str__(self) -> str:
        return str(self.value)
