from enum import StrEnum


class TransactionResultType(StrEnum):
    ACK = "ack"
    KV = "kv"
    PUSH = "push"
    TIMER = "timer"

    def __str__(self) -> str:
        return str(self.value)
