import pytest
from round_trip import round_trip
from trial_kafka import Broker, Trial


def test_mistake(trial: Trial) -> None:
    trial.python("billing.py", in_="orders", out="invoices")


def test_correction(trial: Trial) -> None:
    trial.python("billing_fixed.py", in_="orders", out="invoices", situations="quick")


@pytest.mark.trial_broker(topic="orders:3")
def test_broker(trial_broker: Broker) -> None:
    round_trip(trial_broker.bootstrap_servers)
