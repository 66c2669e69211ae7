"""Reads all partitions of orders without a group, more slowly than they fill. Only the library can repeat or skip a record."""

import os
import time

from confluent_kafka import Consumer, TopicPartition

consumer = Consumer({"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"], "group.id": "unused", "enable.auto.commit": False})
consumer.assign([TopicPartition("orders", partition, 0) for partition in range(4)])
while True:
    record = consumer.poll(1.0)
    if record is not None and not record.error():
        print("got", (record.key() or b"").decode())
        time.sleep(0.12)
