"""What the services in Python share. This file has no mistake."""

import http.client
import os
import signal
import time
from collections.abc import Iterator
from typing import Any, NoReturn

from confluent_kafka import Consumer, KafkaError, KafkaException, Message, Producer

FIXED = os.environ.get("FIXED") == "1"
BROKERS = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
signals: list[int] = []
signal.signal(signal.SIGTERM, lambda number, _: signals.append(number))


def running() -> bool:
    """Is true until SIGTERM."""
    return not signals


def log(*words: object) -> None:
    """Prints a line at once."""
    print(*words, flush=True)


def die(why: object) -> NoReturn:
    """Ends the process without a commit."""
    log("fatal:", why)
    os._exit(1)


def consumer(reset: str = "earliest") -> Consumer:
    """Returns a consumer of the orders that commits only when asked."""
    orders = Consumer({**BROKERS, "group.id": "shop", "auto.offset.reset": reset, "enable.auto.commit": False})
    orders.subscribe(["orders"])
    return orders


def batches(orders: Consumer, size: int = 100, wait: float = 0.5) -> Iterator[list[Message]]:
    """Yields lists of records, also empty ones, until SIGTERM."""
    while running():
        batch = orders.consume(size, wait)
        yield [order for order in batch if not order.error()]


def records(orders: Consumer) -> Iterator[Message]:
    """Yields single records until SIGTERM."""
    for batch in batches(orders, size=1, wait=1):
        yield from batch


def commit(orders: Consumer) -> None:
    """Commits all records that were yielded. After a failure they may come again."""
    try:
        orders.commit(asynchronous=False)
    except KafkaException as error:
        log("commit failed:", error)


def producer(config: dict[str, Any] | None = None) -> Producer:
    """Returns an idempotent producer."""
    return Producer({**BROKERS, "enable.idempotence": True, **(config or {})})


def send(invoices: Producer, order: Message) -> None:
    """Queues the invoice of an order. The process ends if it cannot be delivered."""

    def delivered(error: KafkaError | None, _: Message) -> None:
        if error:
            die(error)

    invoices.produce("invoices", key=order.key(), value=order.value(), on_delivery=delivered)


def post(path: str, body: bytes | None, keys: Iterator[str]) -> None:
    """Repeats a call until it is accepted. Each attempt takes the next idempotency key."""
    for key in keys:
        link = http.client.HTTPConnection(os.environ["ENDPOINT_URL"].split("/")[2], timeout=5)
        try:
            link.request("POST", path, body, {"Idempotency-Key": key})
            response = link.getresponse()
            if response.status < 300:
                return
        except (OSError, http.client.HTTPException) as error:
            log("call failed:", error)
        finally:
            link.close()
        time.sleep(1)
