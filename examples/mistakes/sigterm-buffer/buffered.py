"""Writes the invoices of three seconds together."""

import time

import kit
from confluent_kafka import Message

orders, invoices = kit.consumer(), kit.producer()
buffer: list[Message] = []


def write() -> None:
    """Empties the buffer."""
    for order in buffer:
        kit.send(invoices, order)
    invoices.flush()
    buffer.clear()


due = time.monotonic() + 3
for batch in kit.batches(orders):
    buffer += batch
    if buffer and time.monotonic() >= due:
        write()
        kit.commit(orders)
        due = time.monotonic() + 3
if kit.FIXED:
    write()
kit.commit(orders)  # the mistake
orders.close()
