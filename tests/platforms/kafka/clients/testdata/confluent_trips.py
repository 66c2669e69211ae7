"""Makes the trips of clients_test.go with confluent-kafka, which uses librdkafka."""
import time

import trips
from confluent_kafka import Consumer, KafkaException, Producer

NAMES = {"Address": "bootstrap.servers", "Protocol": "security.protocol", "Mechanism": "sasl.mechanism",
         "User": "sasl.username", "Password": "sasl.password", "Authority": "ssl.ca.location"}


def trip(x):
    events = []  # the errors of connections, and the result of the delivery
    conf = {NAMES[k]: v for k, v in x.items() if k in NAMES} | {"error_cb": events.append}
    if "Certificate" in x:
        conf["ssl.certificate.location"] = conf["ssl.key.location"] = x["Certificate"]
    if "TokenFile" in x:
        conf["oauth_cb"] = lambda _: (x["Password"], time.time() + 3600)
    producer = Producer(conf | {"message.timeout.ms": 60000})
    producer.produce(x["Topic"], x["Name"], on_delivery=lambda err, _: events.append(err))
    while not events:
        producer.poll(0.1)
    if events[0] is not None:
        raise KafkaException(events[0])
    consumer = Consumer(conf | {"group.id": x["Name"], "auto.offset.reset": "earliest"})
    try:
        consumer.subscribe([x["Topic"]])
        while (record := consumer.poll(60)) is not None:
            if record.error():
                raise KafkaException(record.error())
            if record.value() == x["Name"].encode():
                consumer.commit(asynchronous=False)
                return
        raise TimeoutError("the record did not arrive")
    finally:
        consumer.close()


if __name__ == "__main__":
    trips.run(trip)
