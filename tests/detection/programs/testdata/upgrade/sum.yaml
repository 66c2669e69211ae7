topics:
  invoices: {partitions: 4}
services:
  app: {command: "./app ${BUGS}", replicas: 1, volumes: [data]}
load: {topic: orders, keys: 8, value: {id: "{{id}}", cents: {{random}}}}
promises:
  - sum: {of: value.cents, in: invoices, total: value.cents}
