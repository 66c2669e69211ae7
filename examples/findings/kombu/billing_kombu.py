"""Copies orders to invoices with the Kafka transport of Kombu, and acknowledges each order afterwards."""

import os

from kombu import Connection, Message, Queue

options = {
    "kafka_common_config": {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]},
    "kafka_producer_config": {"message.timeout.ms": 1000 * int(os.environ.get("TIMEOUT", "300"))},
}
connection = Connection("confluentkafka://localhost:9092", transport_options=options)
invoices = connection.Producer()


def bill(order: str, message: Message) -> None:
    invoices.publish(order, routing_key="invoices", headers={"order": order}, retry=True)  # the body gets base64
    message.ack()


with connection.Consumer(Queue("orders"), callbacks=[bill]):
    while True:
        connection.drain_events()
