"""The calls that are new for users of commit 76cf0805. Never change them."""

import os

import pytest

from trial_kafka import Flag, Trial, TrialError

BILLING = os.environ["BILLING"]
FLAGS: dict[str, Flag] = {"in_": "orders", "out": "invoices", "faults": "none"}


def test_new_flags(trial: Trial) -> None:
    report = trial.command(BILLING, cwd=None, code=["off"], no_shortcuts=True, previous="A=1", debug=False, **FLAGS)
    assert report["verdict"] == "pass"
    with pytest.raises(TrialError, match="needs a moment before the end"):
        trial.command(BILLING, cwd=None, debug=True, at="end", **FLAGS)
    with pytest.raises(TrialError, match="goes on after the situations"):
        trial.command(BILLING, cwd=None, for_="1s", corpus="corpus", **FLAGS)
