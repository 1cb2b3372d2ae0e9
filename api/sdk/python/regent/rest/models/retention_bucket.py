from __future__ import annotations

import datetime
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, Self, TypeVar

from attrs import define as _attrs_define
from attrs import field as _attrs_field

if TYPE_CHECKING:
    from ..models.retention_bucket_rules import RetentionBucketRules


T = TypeVar("T", bound="RetentionBucket")


@_attrs_define
class RetentionBucket:
    """
    Attributes:
        bucket (datetime.datetime):
        completed_retention_msgs (int): By completedRetentionSeconds.
        event_count (int): Steps that deleted.
        eviction_msgs (int): By maxWaitTimeSeconds.
        retention_msgs (int): By retentionSeconds.
        rules (RetentionBucketRules): The same for each rule that deleted something: retention, completed_retention,
            max_wait_time_eviction, retention_bytes, retention_messages, compaction, delete_records, dead_letter_retention.
        total_msgs (int): By all rules, limits of size and compaction included.
    """

    bucket: datetime.datetime
    completed_retention_msgs: int
    event_count: int
    eviction_msgs: int
    retention_msgs: int
    rules: RetentionBucketRules
    total_msgs: int
    additional_properties: dict[str, Any] = _attrs_field(init=False, factory=dict)

    def to_dict(self) -> dict[str, Any]:
        bucket = self.bucket.isoformat()

        completed_retention_msgs = self.completed_retention_msgs

        event_count = self.event_count

        eviction_msgs = self.eviction_msgs

        retention_msgs = self.retention_msgs

        rules = self.rules.to_dict()

        total_msgs = self.total_msgs

        field_dict: dict[str, Any] = {}
        field_dict.update(self.additional_properties)
        field_dict.update(
            {
                "bucket": bucket,
                "completedRetentionMsgs": completed_retention_msgs,
                "eventCount": event_count,
                "evictionMsgs": eviction_msgs,
                "retentionMsgs": retention_msgs,
                "rules": rules,
                "totalMsgs": total_msgs,
            }
        )

        return field_dict

    @classmethod
    def from_dict(cls, src_dict: Mapping[str, Any]) -> Self:
        from ..models.retention_bucket_rules import RetentionBucketRules

        d = dict(src_dict)
        bucket = datetime.datetime.fromisoformat(d.pop("bucket"))

        completed_retention_msgs = d.pop("completedRetentionMsgs")

        event_count = d.pop("eventCount")

        eviction_msgs = d.pop("evictionMsgs")

        retention_msgs = d.pop("retentionMsgs")

        rules = RetentionBucketRules.from_dict(d.pop("rules"))

        total_msgs = d.pop("totalMsgs")

        retention_bucket = cls(
            bucket=bucket,
            completed_retention_msgs=completed_retention_msgs,
            event_count=event_count,
            eviction_msgs=eviction_msgs,
            retention_msgs=retention_msgs,
            rules=rules,
            total_msgs=total_msgs,
        )

        retention_bucket.additional_properties = d
        return retention_bucket

    @property
    def additional_keys(self) -> list[str]:
        return list(self.additional_properties.keys())

    def __getitem__(self, key: str) -> Any:
        return self.additional_properties[key]

    def __setitem__(self, key: str, value: Any) -> None:
        self.additional_properties[key] = value

    def __delitem__(self, key: str) -> None:
        del self.additional_properties[key]

    def __contains__(self, key: str) -> bool:
        return key in self.additional_properties
