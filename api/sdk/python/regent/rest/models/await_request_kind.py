from enum import StrEnum


class AwaitRequestKind(StrEnum):
    CHILD_WAIT = "child_wait"
    MAILBOX_CLOSE = "mailbox_close"
    MAILBOX_WAIT = "mailbox_wait"
    PATCH = "patch"
    SIGNAL_WAIT = "signal_wait"
    SLEEP = "sleep"

    def __str__(self) -> str:
        return str(self.value)
