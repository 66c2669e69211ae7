"""The pytest plug-in: the fixtures `trial` and `trial_broker`."""

import contextlib
import faulthandler
import os
import shlex
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from . import Broker, Flag, Trial


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.getgroup("trial").addoption(
        "--trial-artifacts",
        metavar="DIR",
        help="folder for Trial's reports and logs (default: simrun-try next to --junitxml, or in the rootdir)",
    )


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", "trial_broker(**flags): flags of `simrun serve` for the fixture trial_broker")


@pytest.fixture
def trial(request: pytest.FixtureRequest) -> Iterator[Trial]:
    """Test a service with fault injection, as in trial.python("billing.py", in_="orders", out="invoices")."""
    config = request.config
    if hasattr(config, "cache"):
        # pytest would make this folder after the first failure, and the service would see other files in the replay.
        config.cache.set("trial/used", True)
    _, separator, names = request.node.nodeid.partition("::")
    test = os.path.relpath(request.path, config.invocation_params.dir) + separator + names
    command = shlex.join(["pytest", test])
    with _terminal(config, config.getoption("verbose", 0) >= 0) as progress, _terminal(config, True) as uncaptured:

        class TrialOfTest(Trial):
            def _begin_debugging(self) -> Callable[[str], None]:
                if cancel := getattr(config.hook, "pytest_timeout_cancel_timer", None):  # the hook of pytest-timeout
                    cancel(item=request.node)
                faulthandler.cancel_dump_traceback_later()
                return uncaptured

        yield TrialOfTest(request.node.nodeid, progress=progress, artifacts=_artifacts(config), test_command=command)


@pytest.fixture
def trial_broker(request: pytest.FixtureRequest) -> Iterator[Broker]:
    """A new broker for this test. A marker gives it flags, as in @pytest.mark.trial_broker(topic="orders:3")."""
    flags: dict[str, Flag] = {}
    for marker in request.node.iter_markers("trial_broker"):  # the nearest is the first
        if marker.args:
            pytest.fail('the marker trial_broker takes only keywords, as in topic="orders:3"', pytrace=False)
        flags = {**marker.kwargs, **flags}
    with Broker(**flags) as broker:
        yield broker


def _artifacts(config: pytest.Config) -> Path:
    start = config.invocation_params.dir
    if chosen := config.getoption("trial_artifacts"):
        return Path(start, chosen)
    xml = config.getoption("xmlpath", None)
    reports = Path(start, os.path.expanduser(xml)).parent if xml else config.rootpath
    return reports / "simrun-try"


@contextlib.contextmanager
def _terminal(config: pytest.Config, shown: bool) -> Iterator[Callable[[str], None]]:
    """Yield a function that writes to the terminal. If shown, it passes pytest's capture: a trial can take minutes."""
    capture = config.pluginmanager.get_plugin("capturemanager")
    with capture.global_and_fixture_disabled() if capture and shown else contextlib.nullcontext():
        descriptor = os.dup(2)
    with open(descriptor, "w", encoding="utf-8") as out:
        start = "\n"  # ends pytest's line with the name of the file

        def write(text: str) -> None:
            nonlocal start
            print(start + text, end="", file=out, flush=True)
            start = ""

        yield write
