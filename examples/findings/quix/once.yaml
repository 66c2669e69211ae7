services:
  app:
    command: python3 ../../programs/others/quix.py
load: {topic: orders}
promises: [once: {topic: invoices}]
