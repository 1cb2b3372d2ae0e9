from enum import StrEnum


class ScheduleRequestCatchUp(StrEnum):
    ALL = "all"
    LATEST = "latest"
    NONE = "none"

    def __str__(self) -> str:
        return str(self.value)
