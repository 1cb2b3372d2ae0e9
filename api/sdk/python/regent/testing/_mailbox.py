"""The mailbox of a job in memory. It follows 3_jobs/journal/mailbox.sql."""

from collections.abc import Callable, Iterable
from typing import Any

Entry = dict[str, Any]
Key = tuple[str, str, int]


class Mailbox:
    def __init__(self) -> None:
        self.values: list[Entry] = []  # their entries in the journal, in the order of sending
        self.has_ended = False  # the function has returned without closing it
        self._taken: dict[Key, list[Entry]] = {}  # the values of each call that has completed

    def unread(self) -> list[Entry]:
        return [value for value in self.values if value["state"] == "unread"]

    def is_closed_by_call(self) -> bool:
        return ("mailbox_close", "close_mailbox", 0) in self._taken

    def ending(self, kind: str, is_in_time: Callable[[str], bool]) -> Entry | None:
        """Return the members with which a call of this kind completes now, if it does."""
        unread = self.unread()
        if kind == "mailbox_close":
            returned = [{"value": value["value"]} for value in unread]
            return {"state": "completed", "value": len(unread), "returned": returned}
        if kind == "mailbox_wait" and unread and is_in_time(unread[0]["createdAt"]):
            return {"state": "completed", "value": unread[0]["value"]}
        return None

    def take(self, key: Key) -> None:
        """Follow a call that has completed."""
        is_closing = key[0] == "mailbox_close"
        self._taken[key] = self.unread() if is_closing else self.unread()[:1]
        for value in self._taken[key]:
            value["state"] = "returned" if is_closing else "received"

    def forget(self, keys: Iterable[Key]) -> None:
        """Follow a redrive that has forgotten these entries."""
        self.has_ended = False
        for key in keys:
            for value in self._taken.pop(key, ()):
                value["state"] = "unread"
