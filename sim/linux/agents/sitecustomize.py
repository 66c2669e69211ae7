"""Starts Trial's agent, and then the sitecustomize that this file hides. Every version of Python can read it."""

import sys

sys.modules.pop("sitecustomize")
here = __file__.rpartition("/")[0]
agent = None
if sys.version_info >= (3, 8) and sys.implementation.name == "cpython":
    # Only the first start of a service in a run compiles the agent.
    key = "agent " + str(sys.hexversion)
    agent = type(sys)("_trial_agent")
    vars(agent)["__builtins__"] = dict(vars(__import__("builtins")))  # the program may replace open, for example
    try:
        kept = __import__("posix").readlink('/run/trial/agent/{"op":"recall","path":"' + key + '"}')
    except OSError:
        kept = "no"
    name = here + "/_trial_agent.py"
    with open(name if kept == "no" else kept, "rb", 0) as file:
        data = file.read()
    code = compile(data, name, "exec") if kept == "no" else __import__("marshal").loads(data)
    exec(code, vars(agent))  # noqa: S102
    if kept == "no":
        agent.keep(key, code)
sys.path[:] = [entry for entry in sys.path if entry != here]
sys.path_importer_cache.pop(here, None)
try:
    __import__("sitecustomize")  # the module site ignores the error if there is none
finally:
    if agent:
        agent.start()
