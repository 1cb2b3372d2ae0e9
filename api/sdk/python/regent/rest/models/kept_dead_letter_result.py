from enum import StrEnum


class KeptDeadLetterResult(StrEnum):
    BUSY = "busy"
    DUPLICATE = "duplicate"
    FAILED = "failed"

    def __str__(self) -> str:
        return str(self.value)
