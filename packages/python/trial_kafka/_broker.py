"""Brokers on real sockets."""

import json
from typing import Any, final

from ._simrun import Flag, Simrun, arguments, to_stderr

__tracebackhide__ = True  # pytest shows the line of the user's test


@final
class Broker:
    """A running cluster on free ports. The keywords are the flags of `simrun serve`.

    with Broker(topic=["orders:3"]) as broker:
        Producer({"bootstrap.servers": broker.bootstrap_servers})
    """

    bootstrap_servers: str
    """The addresses for clients, with commas between them."""
    addresses: dict[str, Any]
    """The JSON of `simrun serve --json`."""

    def __init__(self, **flags: Flag) -> None:
        args = arguments({"listen": "127.0.0.1:0", "log_level": "warn", **flags})
        self._simrun = Simrun("serve", list(args), to_stderr)
        self.addresses = json.loads(self._simrun.line())
        self.bootstrap_servers = self.addresses["bootstrapServers"]

    def close(self) -> None:
        """Stop the cluster, and remove its temporary data."""
        self._simrun.stop()

    def __enter__(self) -> Broker:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()
