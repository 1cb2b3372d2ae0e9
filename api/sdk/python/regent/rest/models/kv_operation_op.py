from enum import StrEnum


class KVOperationOp(StrEnum):
    DELETE = "delete"
    GET = "get"
    GETMANY = "getMany"
    GETPREFIX = "getPrefix"
    INCR = "incr"
    PUT = "put"
    PUTIFABSENT = "putIfAbsent"

    def __str__(self) -> str:
        return str(self.value)
