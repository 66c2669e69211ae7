# A service that adds a repeated record only once.
topics: [orders, invoices]
services:
  app: {command: ../app -service sums careful, replicas: 1, volumes: [data]}
load: {topic: orders, keys: 5, value: {amount: 2}}
promises:
  - sum: {from: orders, of: value.amount, in: invoices, by: key, as: key, total: value, where: value.amount > 0}
  - count: {in: invoices, total: value / 2}
  - always: {in: invoices, that: value > 0, where: key != ""}
  - always: len(items("invoices")) >= len(inputs)
  - judge: sh judge.sh
faults: "brief: 1s kill app-1 before commit for 1s"
