import contextlib
import subprocess

from confluent_kafka import Consumer, Producer


def test_orders():
    command = ["simrun", "serve", "--listen=127.0.0.1:0", "--topic=orders"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as trial:
        try:
            round_trip(trial.stdout.readline().split()[1])
        finally:
            trial.terminate()

def round_trip(servers):
    producer = Producer({"bootstrap.servers": servers})
    producer.produce("orders", b"hello")
    assert producer.flush(30) == 0
    with contextlib.closing(Consumer({"bootstrap.servers": servers, "group.id": "audit", "auto.offset.reset": "earliest"})) as consumer:
        consumer.subscribe(["orders"])
        assert consumer.poll(30).value() == b"hello"
