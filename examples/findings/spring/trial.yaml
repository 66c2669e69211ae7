topics: [orders-retry]
services:
  app:
    command: java Billing
load: {topic: orders}
promises: [at-least-once: {topic: invoices, dead_letter: orders-dlt}]
