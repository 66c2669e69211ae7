"""Copies orders to invoices with FastStream, which reads an order again after an error."""

import asyncio
import os

from faststream import AckPolicy, FastStream
from faststream.kafka import KafkaBroker


async def bill(order: dict[str, object]) -> dict[str, object]:
    return order


broker = KafkaBroker(os.environ["KAFKA_BOOTSTRAP_SERVERS"].split(","), enable_idempotence=True)
orders = broker.subscriber("orders", group_id="billing", auto_offset_reset="earliest", ack_policy=AckPolicy.NACK_ON_ERROR)
orders(broker.publisher("invoices")(bill))
asyncio.run(FastStream(broker).run())
