"""Release 2 calls the price cents, and has a health check. FIXED names the mistakes that are corrected."""

import os
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer

from worker import Fields, assigned, subscribe, work

FIXED = os.environ.get("FIXED", "").split(",")

# The mistake: a prefetch of a gigabyte does not fit into the memory of the pod.
consumer = subscribe(8_000 if "memory" in FIXED else 1_000_000)


class Health(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        # The mistake: a healthy consumer has no partitions during a rebalance.
        self.send_response_only(200 if "probe" in FIXED or assigned.is_set() else 503)
        self.end_headers()


def price(order: Fields) -> Fields:
    # Release 1 reads these records during a rollout, and after a rollback.
    return {"cents": order["amount"], "amount": order["amount"]}


def receipt(priced: Fields) -> Fields:
    # The mistake: the topic still has records of release 1, which have no cents.
    return {"paid": priced["amount" if "release" in FIXED and "cents" not in priced else "cents"]}


threading.Thread(target=HTTPServer(("", 8080), Health).serve_forever, daemon=True).start()
work(consumer, price, receipt)
