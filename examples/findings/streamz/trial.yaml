services:
  app:
    command: python3 billing_streamz.py
    replicas: 1 # its source reads all partitions
load: {topic: orders}
promises: [at-least-once: {topic: invoices}]
