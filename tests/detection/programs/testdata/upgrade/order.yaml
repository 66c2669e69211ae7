services:
  app: {command: "./app ${BUGS}"}
load: {topic: orders, keys: 8}
promises:
  - in-order-by-key: {topic: invoices}
