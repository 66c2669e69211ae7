"""Copies records. When the faults have begun, it checks that the state of its database agrees with each refusal."""

import asyncio
import os
import sys
import time
import traceback
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any

from confluent_kafka import Consumer, Producer


@contextmanager
def fails(text: str) -> Iterator[None]:
    try:
        yield
    except Exception as e:
        if text not in f"{e!r} {e}":
            raise
    else:
        raise AssertionError(f"no {text}")


def await_faults(refused: Callable[[], Any]) -> None:
    with fails(""):
        while True:
            refused()
            time.sleep(0.2)


def postgres() -> None:
    import asyncpg
    import psycopg

    url = "postgresql://postgres@db/postgres"
    db = psycopg.connect(url, autocommit=True, gssencmode="disable")
    db.execute("create table t (n int, text text)")
    await_faults(lambda: db.execute("select * from t /* timeout */"))
    good, bad = "insert into t values (%s)", "insert into t values (%s, %s) /* deadlock */"

    def expect(status: str, *rows: int) -> None:
        assert db.info.transaction_status.name == status
        if status == "INERROR":
            db.execute("commit")  # it rolls back
        assert db.execute("delete from t returning n").fetchall() == [(n,) for n in rows]

    with fails("ReadOnlySqlTransaction"):
        db.execute("begin; insert into t values (1) /* read-only */")
    expect("INERROR")
    for prepare in (False, True, True):
        with db.transaction():
            db.execute(good, [1])
            with fails("DeadlockDetected"), db.transaction():
                db.execute(bad, [2, "x" * 300_000], prepare=prepare)
            db.execute(good, [3])
        expect("IDLE", 1, 3)
    with fails("DeadlockDetected"), db.pipeline():
        db.execute(good, [1])
        db.execute(bad, [2, ""])
        db.execute(good, [3])
    expect("IDLE")
    for extended in (False, True):
        db.execute("begin")
        db.execute(good, [1])
        with fails("SerializationFailure"):
            db.execute("/* conflict */ commit", binary=extended)
        expect("IDLE")

    async def prepared() -> None:
        other = await asyncpg.connect(url, statement_cache_size=0)
        insert = await other.prepare("insert into t values ($1) /* once */")
        with fails("DeadlockDetected"):
            await insert.executemany([[1], [2]])
        await insert.fetch(3)

    asyncio.run(prepared())
    expect("IDLE", 3)


def mysql() -> None:
    import pymysql
    from mysql import connector

    login: dict[str, Any] = {"host": "db", "user": "shop", "database": "shop", "ssl_disabled": True}
    plain, native = pymysql.connect(**login), connector.connect(**login)
    await_faults(lambda: plain.query("select * from t /* timeout */"))
    for db, cursor in ((plain, plain.cursor()), (native, native.cursor(prepared=True))):
        for sql, error, rows in (
            ("insert into t values (2) /* deadlock */", "1213", []),
            ("insert into t values (2) /* read-only */", "1290", [(1,)]),
            ("select * from t /* timeout */", "3024", [(1,)]),
            ("/* deadlock */ commit", "1213", []),
        ):
            db.rollback()
            cursor.execute("insert into t values (%s)", [1])
            with fails(error):
                cursor.execute(sql)
            cursor.execute("select * from t")
            assert list(cursor.fetchall()) == rows, sql
    sql = "insert into t values (%s) /* once */"
    with fails("1213"):
        cursor.execute(sql, [4])
    cursor.execute(sql, [5])
    cursor.execute("select * from t")
    assert cursor.fetchall() == [(5,)]


def redis() -> None:
    from redis import Redis

    await_faults(lambda: Redis("db").incr("n"))
    for protocol in (2, 3):
        db = Redis("db", protocol=protocol)
        db.flushall()
        with fails("OutOfMemoryError"):
            db.pipeline().set("a", 1).incr("n").set("b", 1).execute()
        assert db.keys() == []
        with fails("WatchError"), db.pipeline() as watching:
            watching.watch("a")
            watching.multi()
            watching.set("a", 1).execute()
        assert db.keys() == []
        with fails("OutOfMemoryError"):
            db.pipeline(transaction=False).set("a", 1).incr("n").set("b", 1).execute()
        assert sorted(db.keys()) == [b"a", b"b"]


if os.fork() == 0:
    try:
        globals()[sys.argv[1]]()
        print("all checked", flush=True)
    except Exception:  # noqa: BLE001
        traceback.print_exc()
        open("failed", "w").close()
    os._exit(0)

kafka = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
orders, invoices = Consumer({**kafka, "group.id": "copy", "auto.offset.reset": "earliest"}), Producer(kafka)
orders.subscribe(["orders"])
while True:
    order = orders.poll(1)
    if order and not os.path.exists("failed"):  # the report of the loss has the traceback
        invoices.produce("invoices", order.value(), order.key())
