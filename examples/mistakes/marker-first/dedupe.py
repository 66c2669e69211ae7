"""Writes an invoice for each order that Redis does not know."""

import os
import time
from collections.abc import Callable

import kit
import redis

seen = redis.Redis(os.environ["REDIS_HOST"], socket_timeout=10)


def ask(command: Callable[..., object], *args: object) -> object:
    """Repeats a command until it succeeds."""
    while True:
        try:
            return command(*args)
        except redis.RedisError as error:
            kit.log("redis:", error)
            time.sleep(1)


orders, invoices = kit.consumer(), kit.producer()
for order in kit.records(orders):
    key = order.key() or b""
    known = ask(seen.exists, key)
    if not known:
        if not kit.FIXED:
            ask(seen.set, key, 1)  # the mistake
        kit.send(invoices, order)
        invoices.flush()
        if kit.FIXED:
            ask(seen.set, key, 1)
    kit.commit(orders)
orders.close()
