"""Copies orders to invoices with Quix Streams, exactly once, and keeps a count in its state store."""

from typing import Any

from quixstreams import Application, State


def count(order: dict[str, Any], state: State) -> dict[str, Any]:
    state.set("count", state.get("count", 0) + 1)
    return order


app = Application(consumer_group="billing", auto_offset_reset="earliest", processing_guarantee="exactly-once")
app.dataframe(app.topic("orders")).apply(count, stateful=True).to_topic(app.topic("invoices"))
app.run()
