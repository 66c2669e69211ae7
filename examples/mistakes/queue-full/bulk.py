"""Writes invoices in large batches."""

import kit

orders, invoices = kit.consumer(), kit.producer({"queue.buffering.max.messages": 1000})
for batch in kit.batches(orders, size=5000, wait=1):
    for order in batch:
        while True:
            try:
                kit.send(invoices, order)
                break
            except BufferError:
                kit.log("queue full")
                if not kit.FIXED:
                    break  # the mistake
                invoices.poll(0.5)
    if batch:
        invoices.flush()
        kit.commit(orders)
orders.close()
