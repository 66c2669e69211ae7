"""The loop of both releases. It has no mistake."""

import json
import os
import signal
import threading
from collections.abc import Callable

from confluent_kafka import Consumer, KafkaError, KafkaException, Message, Producer

Fields = dict[str, int]
BROKERS = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
assigned = threading.Event()


def subscribe(prefetch_kb: int) -> Consumer:
    group = {"group.id": "receipts", "auto.offset.reset": "earliest", "enable.auto.offset.store": False}
    consumer = Consumer({**BROKERS, **group, "queued.max.messages.kbytes": prefetch_kb})
    consumer.subscribe(["orders", "priced"], on_assign=lambda *_: assigned.set(), on_revoke=lambda *_: assigned.clear())
    return consumer


def delivered(error: KafkaError | None, _: Message) -> None:
    if error:
        raise KafkaException(error)


def work(consumer: Consumer, price: Callable[[Fields], Fields], receipt: Callable[[Fields], Fields]) -> None:
    """Sends each order to the topic priced, and each record of that topic to receipts."""
    stopping = threading.Event()
    signal.signal(signal.SIGTERM, lambda *_: stopping.set())
    producer = Producer({**BROKERS, "enable.idempotence": True})
    while not stopping.is_set():
        record = consumer.poll(1.0)
        if record is None or record.error():
            continue
        topic, step = ("priced", price) if record.topic() == "orders" else ("receipts", receipt)
        producer.produce(topic, json.dumps(step(json.loads(record.value() or b""))), record.key(), on_delivery=delivered)
        producer.flush()
        try:
            consumer.store_offsets(record)
        except KafkaException:
            print("the partition has moved")
    consumer.close()
