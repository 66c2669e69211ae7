"""The calls that are new for users of commit f086df7b. Never change them."""

import os

import pytest

from trial_kafka import Flag, Trial, TrialError

BILLING = os.environ["BILLING"]
FLAGS: dict[str, Flag] = {"in_": "orders", "out": "invoices", "faults": "none"}


def test_endpoint_responses(trial: Trial) -> None:
    report = trial.command(BILLING, cwd=None, response={"/stock": "200 true"}, **FLAGS)
    assert report["verdict"] == "pass"
    with pytest.raises(TrialError, match="FETCH"):
        trial.command(BILLING, cwd=None, response=["FETCH /stock=200", "/card=404"], **FLAGS)
