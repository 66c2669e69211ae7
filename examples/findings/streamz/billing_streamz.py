"""Copies orders to invoices with Streamz, whose batched source commits what the stream has finished."""

import os
import threading

from streamz import Stream

brokers = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
group = {"group.id": "billing", "auto.offset.reset": "earliest"}
orders = Stream.from_kafka_batched("orders", {**brokers, **group}, poll_interval=1, refresh_partitions=True)
invoices = orders.flatten().to_kafka("invoices", {**brokers, "enable.idempotence": True})
orders.start()
threading.Event().wait()
