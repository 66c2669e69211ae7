"""Copies orders to invoices with kafka-python. An unexpected error ends the process, which is then restarted."""

import logging
import os
import sys

from kafka import KafkaConsumer, KafkaProducer, OffsetAndMetadata
from kafka.errors import CommitFailedError


def main(transactions: bool) -> None:
    logging.basicConfig(level="WARNING")
    brokers = os.environ["KAFKA_BOOTSTRAP_SERVERS"].split(",")
    name = "billing-" + os.environ["HOSTNAME"] if transactions else None
    invoices = KafkaProducer(bootstrap_servers=brokers, transactional_id=name, enable_idempotence=True, acks="all")
    if transactions:
        invoices.init_transactions()
    orders = KafkaConsumer(
        "orders",
        bootstrap_servers=brokers,
        group_id="billing",
        enable_auto_commit=False,
        auto_offset_reset="earliest",
        isolation_level="read_committed",
    )
    while True:
        batches = orders.poll(timeout_ms=1000)
        if not batches:
            continue
        offsets = {partition: OffsetAndMetadata(batch[-1].offset + 1, "", -1) for partition, batch in batches.items()}
        if transactions:
            invoices.begin_transaction()
        sends = [invoices.send("invoices", r.value, r.key) for batch in batches.values() for r in batch]
        if transactions:
            invoices.send_offsets_to_transaction(offsets, orders.group_metadata())
            invoices.commit_transaction()
            continue
        for send in sends:
            send.get()
        try:
            orders.commit(offsets)
        except CommitFailedError as e:
            print("no commit:", e)


main("transactions" in sys.argv)
