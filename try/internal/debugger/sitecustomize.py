"""Starts debugpy for `simrun try --debug`. Python imports this module first, because its folder leads PYTHONPATH."""

import contextlib
import functools
import importlib
import os
import sys


def run_next_module() -> None:
    """Import the sitecustomize that this one hides."""
    sys.path.remove(os.path.dirname(__file__))
    this = sys.modules.pop(__name__)
    try:
        importlib.import_module(__name__)
    except ModuleNotFoundError as error:
        if error.name != __name__:
            raise
    finally:
        sys.modules.setdefault(__name__, this)


def start(host: str, waits: bool) -> None:
    """Listen for a debugger. Without debugpy nothing happens: Trial tells the user if this process is the service."""
    try:
        debugpy = importlib.import_module("debugpy")
    except ImportError:
        return
    if "pydevd" in sys.modules and sys.modules["pydevd"].get_global_debugger():  # the child of a debugged process
        return
    debugpy.listen((host, 0), in_process_debug_adapter=True)
    # debugpy waits half a second before it shows the stack of a thread in native code, and at a breakpoint no time passes.
    with contextlib.suppress(ImportError, AttributeError):
        api = importlib.import_module("_pydevd_bundle.pydevd_api").PyDevdAPI
        api.request_stack = functools.partialmethod(api.request_stack, timeout=0)
    if waits:
        debugpy.wait_for_client()


def main() -> None:
    host, *options = os.environ["TRIAL_DEBUGPY"].split()
    begin = functools.partial(start, host, "wait" in options)
    if "forked" in options:
        os.register_at_fork(after_in_child=begin)
    else:
        begin()


try:
    run_next_module()
finally:
    main()
