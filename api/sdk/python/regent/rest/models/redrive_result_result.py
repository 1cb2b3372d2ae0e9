from enum import StrEnum


class RedriveResultResult(StrEnum):
    BUSY = "busy"
    CAUGHT = "caught"
    DUPLICATE = "duplicate"
    FAILED = "failed"
    GONE = "gone"
    MOVED = "moved"

    def __str__(self) -> str:
        return str(self.value)
