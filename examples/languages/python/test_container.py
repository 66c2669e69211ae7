from testcontainers.community.kafka import KafkaContainer
from test_process import round_trip

def test_orders():
    with KafkaContainer("trial:4.3.0") as kafka:
        round_trip(kafka.get_bootstrap_server())
