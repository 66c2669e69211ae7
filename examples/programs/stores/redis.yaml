# With SYNC=no in the environment, a power failure of Redis loses orders.
services:
  redis:
    command: exec redis-server --port {{port}} --dir data --bind {{redis.host}} --protected-mode no --appendonly yes --appendfsync ${SYNC:-always}
    port: 6379
    volumes: [data]
  app:
    command: venv/bin/python store.py
    environment: {REDIS_URL: "redis://{{redis.host}}:{{redis.port}}"}
    depends_on: [redis]
load: {topic: orders}
promises:
  - at-least-once: {rows: "redis-cli -e -h {{redis.host}} -p {{port}} smembers orders", on: redis}
