"""Writes invoices in a thread beside the main one."""

import threading
import time

import kit


def consume() -> None:
    """Works until SIGTERM."""
    orders, invoices = kit.consumer(), kit.producer()
    try:
        for order in kit.records(orders):
            kit.send(invoices, order)
            invoices.flush()
            if kit.FIXED:
                kit.commit(orders)
            else:
                orders.commit(message=order, asynchronous=False)  # the mistake: this can raise
    finally:
        orders.close()


worker = threading.Thread(target=consume)
worker.start()
while kit.running():
    time.sleep(1)  # in place of a web server
worker.join()
