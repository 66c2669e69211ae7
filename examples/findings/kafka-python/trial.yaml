services:
  app:
    command: python3 billing_kafka_python.py
load: {topic: orders}
promises: [at-least-once: {topic: invoices}]
