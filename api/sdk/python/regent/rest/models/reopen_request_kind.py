from enum import StrEnum


class ReopenRequestKind(StrEnum):
    CHILD_WAIT = "child_wait"
    MAILBOX_WAIT = "mailbox_wait"
    SIGNAL_WAIT = "signal_wait"
    STEP = "step"

    def __str__(self) -> str:
        return str(self.value)
