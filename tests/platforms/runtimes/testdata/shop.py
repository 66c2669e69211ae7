"""A service for code_test.go, which finds its lines by their comments."""

import asyncio
import sys
import threading
import time
import traceback

import vendored


class Consumer:
    def commit(self):
        pass

    def __del__(self):
        print("deleted")


def parse(order):
    if order.endswith("3"):
        raise ValueError("bad order")  # raises
    return order


def work(consumer, order):
    try:
        parse(order)
    except ValueError:  # swallows
        traceback.print_exc()
    except KeyError:  # never
        pass
    consumer.commit()  # commits


class Key:
    def __repr__(self):
        print("repr")
        return "key"


def look_up():
    temporary = Consumer()
    try:
        vars(temporary)[1, Key()]
    except KeyError:
        del temporary
    print("looked up")


def tick():
    while True:
        print("tick")
        time.sleep(0.5)


def crash():
    try:
        parse("3")
    except ValueError:  # rethrows
        print("again")
        raise


def call():
    from urllib.request import urlopen

    time.sleep(2)
    urlopen("http://store:8080/before")
    try:
        urlopen("http://store:8080/within")  # guarded
    except OSError:  # guards
        traceback.print_exc()


async def hang():
    await asyncio.Event().wait()  # hangs


consumer = Consumer()
print(__doc__, __file__, type(__loader__).__name__, vendored.name, [p for p in sys.path if "/run" in p], getattr(sys, "customized", 0))
traceback.print_stack()
look_up()
thread = threading.Thread(target=crash)
thread.start()
thread.join()
for _ in range(5000):
    try:
        int("x")
    except ValueError:  # often
        pass
if sys.argv[1] == "call":
    call()
if sys.argv[1] == "end":
    work(consumer, "rec-3")
    crash()
threading.Thread(target=tick, daemon=True).start()
for n in range(8):
    work(consumer, f"rec-{n}")
    print("done", n)
    time.sleep(1)
asyncio.run(hang())
