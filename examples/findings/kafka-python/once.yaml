services:
  app:
    command: python3 billing_kafka_python.py transactions
load: {topic: orders}
promises: [once: {topic: invoices}]
