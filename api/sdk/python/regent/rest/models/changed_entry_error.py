from enum import StrEnum


class ChangedEntryError(StrEnum):
    BAD_CURSOR = "BAD_CURSOR"
    REPLICA_LAG = "REPLICA_LAG"
    UNKNOWN_TOPIC_OR_PARTITION = "UNKNOWN_TOPIC_OR_PARTITION"

    def __str__(self) -> str:
        return str(self.value)
