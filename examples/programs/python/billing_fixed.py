"""Writes an invoice for each order. It commits an offset when the brokers have acknowledged the invoice."""

import os
import signal
import threading

from confluent_kafka import Consumer, KafkaError, KafkaException, Message, Producer

# The default limit of the brokers. That of the client is lower, so one large order would stop the service for good.
LARGEST_BATCH = 1048588


def delivered(error: KafkaError | None, _: Message) -> None:
    if error:
        raise KafkaException(error)


def main() -> None:
    stopping = threading.Event()
    signal.signal(signal.SIGTERM, lambda *_: stopping.set())
    brokers = os.environ["KAFKA_BOOTSTRAP_SERVERS"]
    orders = Consumer(
        {"bootstrap.servers": brokers, "group.id": "billing", "auto.offset.reset": "earliest", "enable.auto.commit": False}
    )
    invoices = Producer({"bootstrap.servers": brokers, "enable.idempotence": True, "message.max.bytes": LARGEST_BATCH})
    orders.subscribe(["orders"])
    while not stopping.is_set():
        order = orders.poll(1.0)
        if order is None:
            continue
        if order.error():  # after some errors librdkafka reads no more, and only a restart helps
            raise KafkaException(order.error())
        invoices.produce("invoices", order.value(), order.key(), on_delivery=delivered)
        invoices.flush()
        try:
            orders.commit(message=order, asynchronous=False)
        except KafkaException as e:
            print("no commit:", e)
    orders.close()


main()
