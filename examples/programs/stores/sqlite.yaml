# Each replica has its own database. With SYNC=off in the environment, a power failure loses orders.
services:
  app: {command: venv/bin/python store.py, volumes: [data]}
load: {topic: orders}
promises:
  - at-least-once: {rows: sqlite3 data/orders.db 'select id from orders'}
