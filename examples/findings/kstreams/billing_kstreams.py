"""Copies orders to invoices with kstreams, with manual commits and its listener for them. An error ends the process."""

import asyncio
import os

import kstreams
from kstreams.backends import Kafka
from kstreams.consts import StreamErrorPolicy

engine = kstreams.create_engine(
    backend=Kafka(bootstrap_servers=os.environ["KAFKA_BOOTSTRAP_SERVERS"].split(",")),
    producer_settings=kstreams.ProducerSettings(acks="all", enable_idempotence=True),
)


async def bill(order: kstreams.ConsumerRecord, stream: kstreams.Stream) -> None:
    await engine.send("invoices", value=order.value)
    await stream.commit()


async def main() -> None:
    engine.stream(
        "orders",
        group_id="billing",
        auto_offset_reset="earliest",
        enable_auto_commit=False,
        rebalance_listener=kstreams.ManualCommitRebalanceListener(),
        error_policy=StreamErrorPolicy.STOP_APPLICATION,
    )(bill)
    await engine.start()
    await asyncio.Event().wait()


asyncio.run(main())
