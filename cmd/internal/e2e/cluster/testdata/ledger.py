"""Producers and consumers of librdkafka. kafka_libraries_linux_test.go describes the arguments, input and output."""

import os
import sys
from functools import partial
from threading import Thread
from typing import Any

from confluent_kafka import Consumer, KafkaError, Message, Producer

broker, topic, name, other = sys.argv[1:]


def report(*words: object) -> None:
    os.write(1, (" ".join(map(str, words)) + "\n").encode())


def settle(number: str, error: KafkaError | None, message: Message) -> None:
    if error is None:
        report("confirmed", number, message.offset())
    elif error.code() == KafkaError._MSG_TIMED_OUT:
        report("expired", number)
    else:
        report("failed", error)


def report_fatal(error: KafkaError) -> None:
    if error.fatal():
        report("failed", error)


def poll(producer: Producer) -> None:
    while True:
        producer.poll(1)


def consume(group: str, protocol: str) -> None:
    consumer = Consumer({"bootstrap.servers": broker, "group.id": group, "group.protocol": protocol})
    consumer.subscribe([topic])
    while True:
        message = consumer.poll(1)
        if message is None:
            continue
        if error := message.error():
            print(error, file=sys.stderr)
            report_fatal(error)
        else:
            number = (message.value() or b"").split(b".")[0].decode()
            report("received", number, message.offset(), message.partition(), group)


common: dict[str, Any] = {"bootstrap.servers": broker, "error_cb": report_fatal, "debug": "broker,eos"}
producers = {
    name: Producer(common | {"client.id": name}),
    other: Producer(common | {"client.id": other, "enable.idempotence": True}),
}
for member in [(name, "classic"), ("new-" + name, "consumer"), ("new-" + name, "consumer")]:
    Thread(target=consume, args=member, daemon=True).start()
for each in producers.values():
    Thread(target=poll, args=[each], daemon=True).start()
for sender, partition, value in (line.split() for line in sys.stdin):
    on_delivery = partial(settle, value.split(".")[0])
    producers[sender].produce(topic, value, sender + ":", int(partition), on_delivery=on_delivery)
os._exit(0)
