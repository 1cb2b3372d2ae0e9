"""The confluent-kafka client. clients_test.go describes its arguments and output."""

import os
import sys
from itertools import groupby
from typing import Any

from confluent_kafka import Consumer, KafkaException, Producer, TopicCollection
from confluent_kafka.admin import AdminClient
from confluent_kafka.cimpl import NewTopic

command, topic = sys.argv[1:3]
common: dict[str, Any] = {
    "bootstrap.servers": os.environ["BROKER"],
    "security.protocol": "SASL_SSL",
    "ssl.ca.location": os.environ["CERTIFICATE"],
    "sasl.mechanism": "PLAIN",
    "sasl.username": "any",
    "sasl.password": os.environ["API_KEY"],
}


def produce() -> None:
    admin = AdminClient(common)
    admin.create_topics([NewTopic(topic, 5, config={"max.message.bytes": "1900"})])[topic].result()
    print(len(admin.describe_topics(TopicCollection([topic]))[topic].result().partitions))
    settings = common | {"enable.idempotence": True, "partitioner": "murmur2_random"}
    for codec, rows in groupby((line.split() for line in sys.stdin), lambda row: row[0]):
        producer = Producer(settings | {"compression.type": codec})
        for _, key, value in rows:
            producer.produce(topic, value, key, on_delivery=lambda error, _: sys.exit(str(error)) if error else None)
        producer.flush()


def consume(count: int) -> None:
    settings = {"auto.offset.reset": "earliest", "partition.assignment.strategy": "cooperative-sticky"}
    consumer = Consumer(common | settings | {"group.id": topic, "enable.auto.commit": False, "check.crcs": True})
    consumer.subscribe([topic])
    for message in consumer.consume(count):
        if message.error():
            raise KafkaException(message.error())
        print(message.partition(), message.offset(), (message.key() or b"").decode(), (message.value() or b"").decode())
    consumer.commit(asynchronous=False)
    consumer.close()


if command == "produce":
    produce()
else:
    consume(int(sys.argv[3]))
