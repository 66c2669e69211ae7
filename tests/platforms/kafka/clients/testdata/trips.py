"""Reads the trips of clients_test.go and writes their results."""
import io
import json
import logging
import sys
from functools import partial
from multiprocessing import Pool


def result(trip, x):
    log = io.StringIO()  # kafka-python only logs why it cannot connect
    logging.basicConfig(stream=log, level=logging.WARNING, force=True)
    try:
        trip(x)
        return x["Name"], "ok"
    except Exception as e:  # noqa: BLE001 - every error is a result
        return x["Name"], f"{e!r} {log.getvalue()[:2000]}"


def run(trip):
    with Pool(8) as pool:
        json.dump(dict(pool.map(partial(result, trip), json.load(sys.stdin), 1)), sys.stdout)
