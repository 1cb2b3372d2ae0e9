"""A static member with group.protocol=consumer. members_test.go describes its arguments, input and output."""

import select
import sys
import time
from functools import partial
from typing import Any

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

broker, group, pattern = sys.argv[1:]


def report(event: str, topic: str | None, partition: int | None) -> None:
    print(time.time_ns() // 1000, f"{topic}-{partition}", event, flush=True)


def report_all(event: str, _: Consumer, partitions: list[TopicPartition]) -> None:
    for each in partitions:
        report(event, each.topic, each.partition)


common: dict[str, Any] = {"bootstrap.servers": broker, "client.id": "librdkafka"}
member = {"group.id": group, "group.protocol": "consumer", "group.instance.id": "one"}
consumer = Consumer(common | member | {"auto.offset.reset": "earliest", "enable.auto.commit": False})
producer = Producer(common | {"transactional.id": group + "-librdkafka"})
producer.init_transactions()
consumer.subscribe(["^" + pattern], partial(report_all, "assigned"), partial(report_all, "revoked"))
transactional = False
while not select.select([sys.stdin], [], [], 0)[0]:
    message = consumer.poll(0.1)
    if message is None:
        continue
    if message.error():
        print(message.error(), file=sys.stderr)
        continue
    report((message.value() or b"").decode(), message.topic(), message.partition())
    offsets = [TopicPartition(message.topic() or "", message.partition() or 0, (message.offset() or 0) + 1)]
    transactional = not transactional
    try:
        if transactional:
            producer.begin_transaction()
            producer.send_offsets_to_transaction(offsets, consumer.consumer_group_metadata())
            producer.commit_transaction()
        else:
            consumer.commit(offsets=offsets, asynchronous=False)
    except KafkaException as error:
        print(error, file=sys.stderr)
        if transactional:
            producer.abort_transaction()
consumer.close()
