from enum import StrEnum


class LimitedPartitionLimit(StrEnum):
    PARTITIONCONCURRENCY = "partitionConcurrency"
    PARTITIONRATE = "partitionRate"

    def __str__(self) -> str:
        return str(self.value)
