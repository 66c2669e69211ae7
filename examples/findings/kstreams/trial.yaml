services:
  app:
    command: python3 billing_kstreams.py
load: {topic: orders}
promises: [at-least-once: {topic: invoices}]
