# A service that commits before it writes its row.
topics: [orders]
services:
  app: {command: ../app -service file commit-first, replicas: 1, volumes: [data]}
load: {topic: orders}
promises:
  - same-result: {rows: ../app -service rows, on: app, once: true, ignore: [audit], unless: [network]}
