"""Copies orders to invoices with confluent-kafka."""

import os

from confluent_kafka import Consumer, KafkaException, Producer


def delivered(error, _):
    if error:
        raise KafkaException(error)


brokers = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
reading = {
    "group.id": "billing",
    "session.timeout.ms": 10000,
    "auto.offset.reset": "earliest",
    "enable.auto.commit": False,
    "isolation.level": "read_committed",
}
writing = {
    "linger.ms": 300,
    "acks": "all",
    "enable.idempotence": True,
}
orders, invoices = Consumer(brokers | reading), Producer(brokers | writing)
orders.subscribe(["orders"])
while True:
    order = orders.poll(1.0)
    if order is None or order.error():
        continue
    invoices.produce("invoices", order.value(), order.key(), on_delivery=delivered)
    invoices.flush()
    orders.commit(order)
