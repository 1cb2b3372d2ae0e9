from enum import StrEnum


class DoctorFindingSeverity(StrEnum):
    ERROR = "error"
    NOTE = "note"
    WARNING = "warning"

    def __str__(self) -> str:
        return str(self.value)
