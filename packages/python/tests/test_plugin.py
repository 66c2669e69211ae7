"""Tests of the installed wheel. $BILLING is the program of examples/programs/billing, and $FIXED its correction."""

import os
import re
import signal
import socket
import subprocess
import sys
import threading
import time
from pathlib import Path
from types import FrameType

import pytest

from trial_kafka import Broker, Flag, IncompleteTrial, Trial, TrialError, TrialFailure, simrun_path

pytest_plugins = ["pytester"]

BILLING = os.environ["BILLING"]


def connect(address: str) -> socket.socket:
    host, port = address.split(":")
    return socket.create_connection((host, int(port)))


def test_the_program_is_beside_the_interpreter() -> None:
    assert Path(simrun_path()).samefile(Path(sys.executable).with_name("simrun"))


def test_a_failure_has_its_story_and_repeats(pytester: pytest.Pytester, monkeypatch: pytest.MonkeyPatch) -> None:
    pytester.makepyfile(
        test_it=f"def test_it(trial): trial.command({BILLING!r}, in_='orders', out='invoices', shrink_runs=0, jobs=1)"
    )
    first = pytester.runpytest_subprocess("--junitxml=my reports/junit.xml")
    first.assert_outcomes(failed=1)
    first.stdout.fnmatch_lines(["*FAIL: at-least-once*", "*committed offset*", "*replay:*"])
    first.stderr.fnmatch_lines(["2 instances of app*"])
    assert list(pytester.path.glob("my reports/simrun-try/test_it*/timeline.html"))

    rerun = re.search(r"TRIAL_REPLAY='(.*)' pytest (\S+)", first.stdout.str())
    assert rerun
    monkeypatch.setenv("TRIAL_REPLAY", rerun[1])
    again = pytester.runpytest_subprocess(rerun[2], "--trial-artifacts=my reports/simrun-try")
    again.assert_outcomes(failed=1)
    again.stdout.fnmatch_lines(["*bit for bit*"])


def test_a_pass_returns_its_report(trial: Trial) -> None:
    report = trial.command(BILLING, in_="orders", out="invoices", faults="none", promise=["once", "no-crash-loop"])
    assert report["verdict"] == "pass"
    assert len(report["promises"]) == 2


def test_a_script_has_the_interpreter_of_the_test(trial: Trial, tmp_path: Path) -> None:
    (tmp_path / "my app.py").write_text("import os, sys; sys.exit(os.environ['GREETING'] + sys.prefix)")
    with pytest.raises(TrialFailure, match=re.escape("it is " + sys.prefix)) as failure:
        trial.python("my app.py", cwd=tmp_path, in_="a", out="b", replicas=1, env={"GREETING": "it is "})
    assert isinstance(failure.value, AssertionError)
    assert failure.value.report["verdict"] == "broken"


def test_the_class_tests_a_file(tmp_path: Path) -> None:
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


def test_keywords_become_flags(trial: Trial) -> None:
    flags: dict[str, Flag] = {"in_": ["orders"], "out": "invoices", "faults": "none", "dead_letter": None}
    report = trial.command(BILLING, cwd=None, response={"/stock": "200 true"}, strict=True, debug=False, **flags)
    assert report["verdict"] == "pass"
    with pytest.raises(TrialError, match="FETCH"):
        trial.command(BILLING, cwd=None, response=["FETCH /stock=200", "/card=404"], **flags)
    with pytest.raises(TrialError, match="--for"):
        trial.command(BILLING, cwd=None, for_="1s", **flags)


def test_no_verdict_is_an_error(trial: Trial) -> None:
    with pytest.raises(TrialError, match="did you mean --dead-letter"):
        trial.command(BILLING, dead_leter="x")
    with pytest.raises(TrialError, match="missing.yaml"):
        trial.file("missing.yaml")
    with pytest.raises(TrialError, match="STUCK"):
        trial.command("sh", "-c", "while :; do :; done", in_="a", out="b", replicas=1, patience="100ms")
    with pytest.raises(TrialError, match="--brokers 0"):
        Broker(brokers=0)


def test_a_short_budget_gives_no_wrong_verdict(trial: Trial) -> None:
    with pytest.raises((TrialError, TrialFailure), match="budget|not in invoices"):
        trial.command(BILLING, in_="orders", out="invoices", budget="0.5s")
    with pytest.raises(TrialError, match="budget"):
        trial.command(os.environ["FIXED"], in_="orders", out="invoices", situations="pairs", jobs=1, budget="0.5s")


def test_a_debugger_is_invited_despite_capture_and_timeout(pytester: pytest.Pytester) -> None:
    pytester.makepyfile(
        test_it="def test_it(trial): trial.command('node', '-e', '1', in_='a', out='b', replicas=1, debug=0)"
    )
    command = [sys.executable, "-m", "pytest", "-q", "--timeout=0.5"]
    with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True) as test:
        assert test.stderr
        try:
            address = next(m[1] for line in test.stderr if (m := re.search(r"waits for a debugger at (\S+)", line)))
            with pytest.raises(subprocess.TimeoutExpired):
                test.wait(1)
            connect(address).close()
        finally:
            test.kill()


def test_a_timeout_leaves_no_process() -> None:
    main = threading.get_ident()

    def time_out(_: int, frame: FrameType | None) -> None:
        if frame and frame.f_code.co_name == "line":  # it waits for simrun; else the next line of progress will do
            signal.signal(signal.SIGUSR1, signal.SIG_IGN)
            raise TimeoutError

    signal.signal(signal.SIGUSR1, time_out)
    trial = Trial("slow", progress=lambda _: signal.pthread_kill(main, signal.SIGUSR1), artifacts="")
    with pytest.raises(TimeoutError):
        trial.command("sh", "-c", "while :; do :; done", in_="a", out="b", patience="1h")
    with pytest.raises(ChildProcessError):
        os.waitpid(-1, os.WNOHANG)


@pytest.mark.trial_broker(brokers=2, topic=["orders:2:2"])
def test_a_broker_has_the_flags_of_the_marker(trial_broker: Broker) -> None:
    _, second = trial_broker.bootstrap_servers.split(",")
    with connect(second):
        trial_broker.close()
    with pytest.raises(ProcessLookupError):
        os.kill(trial_broker.addresses["pid"], 0)


def test_a_broker_ends_with_its_block() -> None:
    with Broker(topic="orders", set={"num.partitions": 2}) as broker:
        connect(broker.bootstrap_servers).close()
    with pytest.raises(ProcessLookupError):
        os.kill(broker.addresses["pid"], 0)


@pytest.mark.skipif(sys.platform != "linux", reason="only Linux can wait for the child of another process")
def test_a_broker_ends_with_a_killed_test(tmp_path: Path) -> None:
    script = "import trial_kafka; b = trial_kafka.Broker(); print(b.addresses['pid']); input()"
    env = {**os.environ, "TMPDIR": str(tmp_path)}
    with subprocess.Popen(
        [sys.executable, "-c", script], stdin=subprocess.PIPE, stdout=subprocess.PIPE, env=env
    ) as test:
        assert test.stdout
        broker = Path(f"/proc/{int(test.stdout.readline())}/exe")  # some builds of Python lack os.pidfd_open
        assert broker.exists() and list(tmp_path.iterdir())
        test.kill()
    while broker.exists():
        time.sleep(0.01)
    assert not list(tmp_path.iterdir())
