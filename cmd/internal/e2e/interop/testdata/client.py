"""The confluent-kafka client. clients_test.go describes its arguments and output."""

import os
import sys
from itertools import groupby
from typing import Any

from confluent_kafka import Consumer, KafkaException, Producer, ShareConsumer, TopicCollection, TopicPartition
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


def transact() -> None:
    consumer = Consumer(common | {"group.id": topic})
    producer = Producer(common | {"transactional.id": topic, "transaction.timeout.ms": 600_000})
    producer.init_transactions()
    for step, *words in (line.split() for line in sys.stdin):
        try:
            if step == "commit":
                producer.commit_transaction()
            elif step == "abort":
                producer.abort_transaction()
            else:
                producer.begin_transaction()
                producer.produce(topic, words[0], partition=0)
                producer.flush()
                offsets = [TopicPartition(topic, 1, int(words[1]))]
                producer.send_offsets_to_transaction(offsets, consumer.consumer_group_metadata())
            print("ok", flush=True)
        except KafkaException as error:
            print(error, flush=True)


def print_error_of_share_consumer() -> None:
    consumer = ShareConsumer(common | {"group.id": topic})
    consumer.subscribe([topic])
    try:
        while True:
            consumer.poll(1)
    except KafkaException as error:
        print(error)


if command == "share":
    print_error_of_share_consumer()
elif command == "produce":
    produce()
elif command == "transact":
    transact()
else:
    consume(int(sys.argv[3]))
