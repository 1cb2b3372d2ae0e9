from enum import StrEnum


class TimerResultStatus(StrEnum):
    ABSENT = "absent"
    CANCELLED = "cancelled"
    DUPLICATE = "duplicate"
    RESCHEDULED = "rescheduled"
    SCHEDULED = "scheduled"

    def __str__(self) -> str:
        return str(self.value)
