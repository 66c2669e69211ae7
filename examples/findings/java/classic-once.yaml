services:
  app:
    command: java Billing classic transactions
load: {topic: orders}
promises: [once: {topic: invoices}]
