services:
  app:
    command: python3 billing_faststream.py
load: {topic: orders}
promises: [at-least-once: {topic: invoices}]
