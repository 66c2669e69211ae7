"""Runs tests of one module of CPython's suite, and prints a line when each starts and ends.

Arguments: the module, and a file with the names of the tests. Without the file it lists the tests.
"""

import gc
import importlib
import os
import sys
import unittest
from collections.abc import Iterator


def flat(suite: unittest.TestSuite) -> Iterator[unittest.TestCase]:
    for test in suite:
        if isinstance(test, unittest.TestSuite):
            yield from flat(test)
        else:
            yield test


def name(test: unittest.TestCase) -> str:
    return test.id().removeprefix("test.").replace(" ", "_")


def mark(word: str, test: unittest.TestCase) -> None:
    os.write(1, f"\n@@ {word} {name(test)}\n".encode())


class Result(unittest.TestResult):
    def startTest(self, test: unittest.TestCase) -> None:
        self.explain()  # a failed setUpClass
        mark("start", test)

    def stopTest(self, test: unittest.TestCase) -> None:
        mark(self.explain(), test)

    def explain(self) -> str:
        problems = self.errors + self.failures
        verdict = "fail" if problems else "skip" if self.skipped else "pass"
        for _, text in problems + self.skipped:
            os.write(1, text.encode(errors="replace") + b"\n")
        self.errors, self.failures, self.skipped = [], [], []
        return verdict


def main() -> None:
    support = importlib.import_module("test.support")
    # No test gets the internet, a sound card or much memory. The network of test_socketserver is loopback.
    vars(support).update(use_resources=["network"] if sys.argv[1] == "test_socketserver" else [], verbose=0)
    module = importlib.import_module("test." + sys.argv[1])
    tests = flat(unittest.defaultTestLoader.loadTestsFromModule(module))
    if len(sys.argv) == 2:
        for test in tests:
            mark("test", test)
        return
    with open(sys.argv[2]) as names:
        wanted = set(names.read().split())
    chosen = unittest.TestSuite(test for test in tests if name(test) in wanted)
    gc.freeze()  # many tests collect garbage, which would visit all modules each time
    chosen.run(Result())


if __name__ == "__main__":
    main()
