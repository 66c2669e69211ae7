"""Posts the updates of a batch from eight threads."""

import itertools
import random
import time
from concurrent.futures import ThreadPoolExecutor

import kit
from confluent_kafka import Message


def position(order: Message) -> str:
    """Identifies a record."""
    return f"{order.partition()}@{order.offset()}"


def update(lane: list[Message]) -> None:
    """Posts the records one after the other."""
    for order in lane:
        time.sleep(random.uniform(0.005, 0.03))  # in place of a lookup
        kit.post("/update", order.value(), itertools.repeat(position(order)))


orders, pool = kit.consumer(), ThreadPoolExecutor(8)
for first in kit.records(orders):
    waiting = orders.consume(50, 0)
    lanes: dict[object, list[Message]] = {}
    for order in [first, *waiting]:
        if not order.error():
            lanes.setdefault(order.key() if kit.FIXED else position(order), []).append(order)  # the mistake
    list(pool.map(update, lanes.values()))
    kit.commit(orders)
orders.close()
