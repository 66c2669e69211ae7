"""Copies orders to invoices with kafka-python."""

import os

from kafka import KafkaConsumer, KafkaProducer

brokers = os.environ["KAFKA_BOOTSTRAP_SERVERS"].split(",")
orders = KafkaConsumer(
    "orders",
    bootstrap_servers=brokers,
    group_id="billing",
    session_timeout_ms=10000,
    auto_offset_reset="earliest",
    enable_auto_commit=False,
    isolation_level="read_committed",
)
invoices = KafkaProducer(
    bootstrap_servers=brokers,
    linger_ms=300,
    acks="all",
    enable_idempotence=True,
)
while True:
    sent = []
    for batch in orders.poll(1000).values():
        for order in batch:
            sent.append(invoices.send("invoices", order.value, order.key))
    for result in sent:
        result.get()
    orders.commit()
