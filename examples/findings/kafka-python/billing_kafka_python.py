"""Copies orders to invoices with kafka-python. An unexpected error ends the process, which is then restarted."""

import logging
import os
import sys
import time

from kafka import KafkaConsumer, KafkaProducer, OffsetAndMetadata
from kafka.errors import CommitFailedError, KafkaError


def send_until_acknowledged(invoices: KafkaProducer, value: bytes, key: bytes) -> None:
    while True:
        try:
            invoices.send("invoices", value, key).get()
            return
        except KafkaError as e:
            print("retrying:", repr(e), flush=True)
            time.sleep(1)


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
        records = [r for batch in batches.values() for r in batch]
        if "RETRY" in os.environ:
            for r in records:
                send_until_acknowledged(invoices, r.value, r.key)
            records = []
        sends = [invoices.send("invoices", r.value, r.key) for r in records]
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
