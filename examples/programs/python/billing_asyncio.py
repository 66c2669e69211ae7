"""billing_fixed.py with asyncio and aiokafka."""

import asyncio
import os
import signal

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer
from aiokafka.errors import CommitFailedError


async def main() -> None:
    stopping = asyncio.Event()
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, stopping.set)
    brokers = os.environ["KAFKA_BOOTSTRAP_SERVERS"]
    orders = AIOKafkaConsumer(
        "orders", bootstrap_servers=brokers, group_id="billing", auto_offset_reset="earliest", enable_auto_commit=False
    )
    invoices = AIOKafkaProducer(bootstrap_servers=brokers, enable_idempotence=True)
    async with orders, invoices:
        while not stopping.is_set():
            batches = await orders.getmany(timeout_ms=1000)
            for batch in batches.values():
                for order in batch:
                    await invoices.send_and_wait("invoices", order.value, order.key)
            try:
                if batches:
                    await orders.commit()
            except CommitFailedError as e:
                print("no commit:", e)


asyncio.run(main())
