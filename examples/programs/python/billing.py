"""Writes an invoice for each order. The mistake: produce() only queues a record, and the commit does not wait for it."""

import os
import signal
import threading

from confluent_kafka import Consumer, KafkaException, Producer


def main() -> None:
    stopping = threading.Event()
    signal.signal(signal.SIGTERM, lambda *_: stopping.set())
    brokers = os.environ["KAFKA_BOOTSTRAP_SERVERS"]
    orders = Consumer(
        {"bootstrap.servers": brokers, "group.id": "billing", "auto.offset.reset": "earliest", "enable.auto.commit": False}
    )
    invoices = Producer({"bootstrap.servers": brokers, "enable.idempotence": True})
    orders.subscribe(["orders"])
    while not stopping.is_set():
        order = orders.poll(1.0)
        if order is None or order.error():
            continue
        invoices.produce("invoices", order.value(), order.key())
        try:
            orders.commit(message=order, asynchronous=False)
        except KafkaException as e:
            print("no commit:", e)
    invoices.flush()
    orders.close()


main()
