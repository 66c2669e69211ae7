"""Makes the trips of clients_test.go with kafka-python."""
from contextlib import closing

import trips
from kafka import KafkaConsumer, KafkaProducer
from kafka.net.sasl.oauth import AbstractTokenProvider

NAMES = {"Address": "bootstrap_servers", "Protocol": "security_protocol", "Mechanism": "sasl_mechanism", "User": "sasl_plain_username",
         "Password": "sasl_plain_password", "Authority": "ssl_cafile", "Certificate": "ssl_certfile"}


def trip(x):
    class Token(AbstractTokenProvider):
        def token(self):
            return x["Password"]

    conf = {NAMES[k]: v for k, v in x.items() if k in NAMES} | {"sasl_oauth_token_provider": Token(), "bootstrap_timeout_ms": 15000}
    with closing(KafkaProducer(**conf)) as producer:
        producer.send(x["Topic"], x["Name"].encode()).get(60)
    with closing(KafkaConsumer(x["Topic"], group_id=x["Name"], auto_offset_reset="earliest", consumer_timeout_ms=60000, **conf)) as consumer:
        if not any(record.value == x["Name"].encode() for record in consumer):
            raise TimeoutError("the record did not arrive")
        consumer.commit()


if __name__ == "__main__":
    trips.run(trip)
