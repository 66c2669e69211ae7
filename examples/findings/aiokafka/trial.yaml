services:
  app:
    command: python3 billing_aiokafka.py
load: {topic: orders}
promises: [at-least-once: {topic: invoices}]
