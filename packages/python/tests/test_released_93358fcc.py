"""The calls that users of commit 93358fcc have in their tests. Never change them."""

import os
from pathlib import Path

import pytest

from trial_kafka import Broker, Flag, IncompleteTrial, Report, Trial, TrialError, TrialFailure, simrun_path

BILLING = os.environ["BILLING"]
LOSS = "brief: 0.892s kill app-1 after commit for 1s"


def test_the_fixture_tries_commands_and_scripts(trial: Trial, tmp_path: Path) -> None:
    flags: dict[str, Flag] = {"in_": ["orders"], "out": "invoices", "env": {"A": 1}, "dead_letter": None}
    with pytest.raises(TrialFailure) as failure:
        trial.command(BILLING, cwd=tmp_path, faults=LOSS, shrink_runs=0, **flags)
    report: Report = failure.value.report
    assert isinstance(failure.value, AssertionError)
    assert report["verdict"] == "fail"
    assert report["replay"] in report["text"]
    with pytest.raises(TrialFailure):
        trial.python("-c", "exit(1)", cwd=None, replicas=1, **flags)


def test_the_class_tries_a_file(tmp_path: Path) -> None:
    (tmp_path / "trial.yaml").write_text(
        f"services: {{app: {{command: [{BILLING!r}]}}}}\n"
        "load: {topic: orders}\npromises: [at-least-once: {topic: invoices}]"
    )
    lines: list[str] = []
    trial = Trial("a file", progress=lines.append, artifacts="")
    assert trial.file(cwd=tmp_path, faults="none")["verdict"] == "pass"
    assert lines
    with pytest.warns(IncompleteTrial):
        trial.file(tmp_path / "trial.yaml", faults="brief: 1s kill app-1 before call for 1s")
    with pytest.raises(TrialError):
        trial.file("missing.yaml")


@pytest.mark.trial_broker(topic="orders:3")
def test_brokers(trial_broker: Broker) -> None:
    assert os.path.isfile(simrun_path())
    with Broker(topic=["orders"], set={"num.partitions": 2}) as broker:
        assert broker.addresses["bootstrapServers"] == broker.bootstrap_servers != trial_broker.bootstrap_servers
    trial_broker.close()
