"""Copies orders to invoices with aiokafka."""

import asyncio
import os

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer


async def main():
    brokers = os.environ["KAFKA_BOOTSTRAP_SERVERS"].split(",")
    orders = AIOKafkaConsumer(
        "orders",
        bootstrap_servers=brokers,
        group_id="billing",
        auto_offset_reset="earliest",
        enable_auto_commit=False,
        isolation_level="read_committed",
    )
    invoices = AIOKafkaProducer(
        bootstrap_servers=brokers,
        linger_ms=300,
        acks="all",
        enable_idempotence=True,
    )
    async with orders, invoices:
        while True:
            sent = []
            for batch in (await orders.getmany(timeout_ms=1000)).values():
                for order in batch:
                    await asyncio.sleep(0.09)
                    sent.append(await invoices.send("invoices", order.value, order.key))
            await asyncio.gather(*sent)
            await orders.commit()


asyncio.run(main())
