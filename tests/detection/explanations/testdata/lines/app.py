"""Copies orders to invoices. With BUG=leader it waits only for the leader: acks=1."""

import os
import signal
import sqlite3
import sys
import time

from confluent_kafka import Consumer, Message, Producer

BUG = os.environ["BUG"]
brokers = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
group = {"group.id": "shop", "auto.offset.reset": "earliest", "enable.auto.offset.store": False, "session.timeout.ms": 6000}
replicas = 1 if BUG == "leader" else -1
orders, invoices = Consumer(brokers | group), Producer(brokers | {"acks": replicas})
db = sqlite3.connect("state/seen.db" if BUG == "marker" else ":memory:", isolation_level=None)
db.execute("create table if not exists seen (id blob primary key)")


def is_wanted(order: Message) -> bool:
    """Filters the orders."""
    if BUG == "marker":
        return db.execute("insert or ignore into seen values (?)", [order.key()]).rowcount > 0
    if BUG == "age" and time.time() > order.timestamp()[1] / 1000 + 4:  # noqa: SIM103 - the ground truth names the next line
        return False
    return True


signal.signal(signal.SIGTERM, lambda *_: sys.exit())
orders.subscribe(["orders"])
try:
    while True:
        order = orders.poll(1)
        if order is None or order.error():
            continue
        if is_wanted(order):
            invoices.produce("invoices", order.value(), order.key())
            invoices.flush()
        orders.store_offsets(order)
finally:
    orders.close()
