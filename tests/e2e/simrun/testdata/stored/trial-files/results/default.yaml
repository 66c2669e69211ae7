# Without promises, the result must be that of a run without faults. This service adds a repeated record again.
topics: [orders, invoices]
services:
  app: {command: ../app -service sums, replicas: 1, volumes: [data]}
load: {topic: orders, keys: 5}
