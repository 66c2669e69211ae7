"""Copies orders to invoices with aiokafka. An unexpected error ends the process, which is then restarted."""

import asyncio
import os
import sys

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer
from aiokafka.errors import CommitFailedError, IllegalStateError


async def main(transactions: bool) -> None:
    brokers = os.environ["KAFKA_BOOTSTRAP_SERVERS"]
    orders = AIOKafkaConsumer(
        "orders",
        bootstrap_servers=brokers,
        group_id="billing",
        enable_auto_commit=False,
        auto_offset_reset=os.environ.get("RESET", "earliest"),
        isolation_level="read_committed",
    )
    name = "billing-" + os.environ["HOSTNAME"] if transactions else None
    async with orders, AIOKafkaProducer(bootstrap_servers=brokers, transactional_id=name, enable_idempotence=True) as invoices:
        while True:
            batches = await orders.getmany(timeout_ms=1000)
            if not batches:
                continue
            offsets = {partition: batch[-1].offset + 1 for partition, batch in batches.items()}
            if transactions:
                await invoices.begin_transaction()
            sends = [await invoices.send("invoices", r.value, r.key) for batch in batches.values() for r in batch]
            if transactions:
                await invoices.send_offsets_to_transaction(offsets, "billing")
                await invoices.commit_transaction()
                continue
            await asyncio.gather(*sends)
            try:
                await orders.commit(offsets)
            except (CommitFailedError, IllegalStateError) as e:  # the group has rebalanced
                print("no commit:", e)


asyncio.run(main("transactions" in sys.argv))
