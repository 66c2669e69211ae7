services:
  app:
    command: python3 billing_aiokafka.py transactions
load: {topic: orders}
promises: [once: {topic: invoices}]
