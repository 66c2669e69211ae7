"""Writes each invoice and its offset in one transaction."""

import socket
from collections.abc import Callable

import kit
from confluent_kafka import KafkaException, TopicPartition

invoices = kit.producer({"transactional.id": "shop-" + socket.gethostname()})
invoices.init_transactions()
orders = kit.consumer()


def retrying(step: Callable[..., None], *args: object) -> None:
    """Repeats a step while its error is retriable."""
    while True:
        try:
            step(*args)
            return
        except KafkaException as error:
            if not error.args[0].retriable():
                raise


for order in kit.records(orders):
    try:
        invoices.begin_transaction()
        invoices.produce("invoices", key=order.key(), value=order.value())
        offsets = [TopicPartition("orders", order.partition() or 0, (order.offset() or 0) + 1)]
        retrying(invoices.send_offsets_to_transaction, offsets, orders.consumer_group_metadata())
        retrying(invoices.commit_transaction)
    except KafkaException as error:
        if not error.args[0].txn_requires_abort():
            kit.die(error)
        retrying(invoices.abort_transaction)  # the mistake: no rewind follows
        if kit.FIXED:
            kit.die("starting again from the committed offsets")
orders.close()
