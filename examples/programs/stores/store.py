"""Stores the key of each order in Redis or SQLite, and then commits its offset."""

import os
import sqlite3
from collections.abc import Callable

from confluent_kafka import Consumer


def open_store() -> Callable[[str], object]:
    if url := os.environ.get("REDIS_URL"):
        from redis import Redis

        server = Redis.from_url(url, socket_timeout=10)
        return lambda key: server.sadd("orders", key)
    db = sqlite3.connect("data/orders.db", isolation_level=None)
    db.execute("pragma journal_mode = wal")
    db.execute("create table if not exists orders (id text primary key)")
    db.execute("pragma synchronous = " + os.environ.get("SYNC", "full"))
    return lambda key: db.execute("insert or ignore into orders values (?)", [key])


store = open_store()
brokers = os.environ["KAFKA_BOOTSTRAP_SERVERS"]
orders = Consumer(
    {"bootstrap.servers": brokers, "group.id": "store", "auto.offset.reset": "earliest", "enable.auto.commit": False}
)
orders.subscribe(["orders"])
while True:
    order = orders.poll(1.0)
    if order is not None and not order.error():
        store((order.key() or b"").decode())
        orders.commit(message=order)
