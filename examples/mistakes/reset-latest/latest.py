"""Writes an invoice for each order."""

import kit

orders = kit.consumer(reset="earliest" if kit.FIXED else "latest")  # the mistake
invoices = kit.producer()
for batch in kit.batches(orders):
    for order in batch:
        kit.send(invoices, order)
    if batch:
        invoices.flush()
        kit.commit(orders)
orders.close()
