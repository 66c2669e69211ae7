"""Runs `simrun try`, and turns its verdict into a result or an exception."""

import json
import sys
import warnings
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ._simrun import Flag, Simrun, TrialError, Word, arguments, to_stderr

__tracebackhide__ = True  # pytest shows the line of the user's test

Report = dict[str, Any]
"""The JSON of `simrun try --json`, with keys such as verdict, text, replay and artifacts."""


class TrialFailure(AssertionError):
    """The service violated a guarantee or doesn't work. The message includes the events and the replay command."""

    def __init__(self, report: Report) -> None:
        super().__init__(report)
        self.report = report

    def __str__(self) -> str:
        return str(self.report["text"]).rstrip()


class IncompleteTrial(UserWarning):
    """The test passed with a coverage gap: it did not check everything that was requested."""


class Trial:
    """Runs `simrun try` for the test with this name. All other keyword arguments become its flags.

    Each method returns the report of a pass, and raises TrialFailure or TrialError otherwise.
    """

    def __init__(self, name: str, *, progress: Callable[[str], None] = to_stderr, **flags: Flag) -> None:
        self._name = name
        self._progress = progress
        self._flags = flags
        self._count = 0

    def python(self, *args: Word, cwd: Word | None = None, **flags: Flag) -> Report:
        """Test a script, or "-m" and a module, with the interpreter and the installed packages of the test."""
        return self._run(["--", sys.executable, *args], cwd, flags)

    def command(self, program: Word, *args: Word, cwd: Word | None = None, **flags: Flag) -> Report:
        """Test any program."""
        return self._run(["--", program, *args], cwd, flags)

    def file(self, path: Word | None = None, *, cwd: Word | None = None, **flags: Flag) -> Report:
        """Test the services described in a file. The default is trial.yaml, or else the Compose file."""
        return self._run([], cwd, {"file": path, **flags})

    def _begin_debugging(self) -> Callable[[str], None]:
        """Return the function that tells the user where to attach a debugger."""
        return self._progress

    def _run(self, command: Sequence[Word], cwd: Word | None, flags: Mapping[str, Flag]) -> Report:
        self._count += 1
        name = self._name if self._count == 1 else f"{self._name} {self._count}"
        args = arguments({"test": name, **self._flags, **flags})
        debug = {**self._flags, **flags}.get("debug")
        progress = self._progress if debug is None or debug is False else self._begin_debugging()
        simrun = Simrun("try", [*args, *command], progress, cwd)
        line = simrun.line()
        status = simrun.wait()
        report: Report = json.loads(line)
        if report["verdict"] != "pass":
            raise TrialFailure(report) if status == 1 else TrialError(report["text"])
        if status != 0:
            raise simrun.error()
        self._progress(report["text"])
        for shortfall in report.get("shortfalls", []):
            warnings.warn(shortfall, IncompleteTrial, stacklevel=3)
        return report
