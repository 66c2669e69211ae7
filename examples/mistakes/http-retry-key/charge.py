"""Charges each order."""

import itertools

import kit

orders = kit.consumer()
for order in kit.records(orders):
    key = (order.key() or b"").hex()
    keys = (key if kit.FIXED else f"{key}/{attempt}" for attempt in itertools.count())  # the mistake
    kit.post("/charge", order.value(), keys)
    kit.commit(orders)
orders.close()
