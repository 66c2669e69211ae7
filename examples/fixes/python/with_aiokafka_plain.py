"""Copies orders to invoices with aiokafka, and commits each batch after its invoices."""

import asyncio
import os
import signal

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer
from aiokafka.errors import KafkaError


async def main() -> None:
    stop = asyncio.Event()
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, stop.set)
    brokers = os.environ["KAFKA_BOOTSTRAP_SERVERS"]
    consumer = AIOKafkaConsumer("orders", bootstrap_servers=brokers, group_id="billing", enable_auto_commit=False,
                                auto_offset_reset="earliest")
    producer = AIOKafkaProducer(bootstrap_servers=brokers, acks="all")
    async with producer, consumer:
        while not stop.is_set():
            batch = await consumer.getmany(timeout_ms=1000)
            if not batch:
                continue
            sent = [await producer.send("invoices", order.value, key=order.key) for orders in batch.values() for order in orders]
            await asyncio.gather(*sent)
            try:
                await consumer.commit({p: orders[-1].offset + 1 for p, orders in batch.items()})
            except KafkaError as error:
                print("no commit:", error, flush=True)


asyncio.run(main())
