"""Finds, starts and stops the program simrun."""

import collections
import os
import shutil
import subprocess
import sys
import threading
from collections.abc import Callable, Iterator, Mapping, Sequence
from importlib import metadata

__tracebackhide__ = True  # pytest shows the line of the user's test

Word = str | os.PathLike[str]
Flag = Word | float | Sequence[Word] | Mapping[str, Word | float] | None
"""The value of a flag. A list repeats the flag, a mapping repeats it with NAME=VALUE, and None leaves it out."""

STOP_SECONDS = 40  # longer than simrun's own limit for a clean stop
KEPT_LINES = 40  # of standard error, for the message of an error


class TrialError(Exception):
    """There is no verdict, or no broker: the input is wrong, the budget is too short, or the simulation is stuck."""


def simrun_path() -> str:
    """Return $TRIAL_SIMRUN, or else the program of this package, also if its environment is not activated."""
    if chosen := os.environ.get("TRIAL_SIMRUN"):
        return chosen
    # The publisher chooses the name of the distribution, so the plug-in identifies it.
    for plugin in metadata.entry_points(group="pytest11", value="trial_kafka.plugin"):
        files = plugin.dist.files if plugin.dist else None
        for file in files or []:
            if file.stem == "simrun" and os.path.isfile(file.locate()):
                return os.path.realpath(file.locate())
    return shutil.which("simrun") or "simrun"


def arguments(flags: Mapping[str, Flag]) -> Iterator[str]:
    """Turn in_ into --in, and dead_letter into --dead-letter. simrun checks the names and the values."""
    for keyword, value in flags.items():
        flag = "--" + keyword.rstrip("_").replace("_", "-")
        if isinstance(value, Mapping):
            yield from (f"{flag}={name}={_text(item)}" for name, item in value.items())
        elif isinstance(value, Sequence) and not isinstance(value, str):
            yield from (f"{flag}={_text(item)}" for item in value)
        elif value is not None:
            yield f"{flag}={_text(value)}"


def _text(value: object) -> str:
    return str(value).lower() if isinstance(value, bool) else str(value)


def to_stderr(text: str) -> None:
    """Write to the present sys.stderr, which test runners replace."""
    print(text, end="", file=sys.stderr, flush=True)


class Simrun:
    """A command of simrun that prints one line of JSON. It ends with this process at the latest."""

    def __init__(self, command: str, args: Sequence[Word], log: Callable[[str], None], cwd: Word | None = None) -> None:
        try:
            self._process = subprocess.Popen(
                [simrun_path(), command, "--attached", "--json", *args],
                cwd=cwd,
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=subprocess.PIPE,
                encoding="utf-8",
                errors="replace",
            )
        except OSError as error:
            raise TrialError(f"simrun cannot start: {error}") from error
        self._said: collections.deque[str] = collections.deque(maxlen=KEPT_LINES)
        self._logger = threading.Thread(target=self._pass_on, args=[log], daemon=True)

    def _pass_on(self, log: Callable[[str], None]) -> None:
        assert self._process.stderr
        with self._process.stderr as lines:
            for line in lines:
                self._said.append(line)
                log(line)

    def line(self) -> str:
        """Wait for the line. Ctrl-C and the timeouts of test runners stop the command."""
        assert self._process.stdout
        try:
            self._logger.start()
            line: str = self._process.stdout.readline()
        except BaseException:
            self.stop()
            raise
        if not line.endswith("\n"):
            self.wait()
            raise self.error()
        return line

    def stop(self) -> int:
        """End the command cleanly, and return its exit status."""
        if os.name == "posix":  # a forked child of the test may keep the standard input open
            self._process.terminate()
        return self.wait()

    def wait(self) -> int:
        """Close the pipes, and return the exit status."""
        assert self._process.stdin and self._process.stdout
        self._process.stdin.close()
        self._process.stdout.close()
        try:
            self._process.wait(STOP_SECONDS)
        except subprocess.TimeoutExpired:
            self._process.kill()
        if self._logger.is_alive():
            self._logger.join(STOP_SECONDS)
        return self._process.wait()

    def error(self) -> TrialError:
        """Return the error of a command that has ended."""
        return TrialError(f"{''.join(self._said)}(simrun exited with status {self._process.returncode})")
