"""Copies orders to invoices with FastStream, which reads an order again after an error.

With the argument reject, every tenth order goes to the topic failed, and is rejected.
"""

import asyncio
import os
import sys

from faststream import AckPolicy, FastStream
from faststream.exceptions import RejectMessage
from faststream.kafka import KafkaBroker


async def bill(order: object) -> None:
    if "reject" in sys.argv and isinstance(order, dict) and str(order.get("n")).endswith("0"):
        await broker.publish(order, "failed")
        raise RejectMessage
    await broker.publish(order, "invoices")


broker = KafkaBroker(os.environ["KAFKA_BOOTSTRAP_SERVERS"].split(","), acks="all")
broker.subscriber("orders", group_id="billing", auto_offset_reset="earliest", ack_policy=AckPolicy.NACK_ON_ERROR)(bill)
asyncio.run(FastStream(broker).run())
