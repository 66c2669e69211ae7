services:
  app:
    command: java Billing consumer transactions
load: {topic: orders}
promises: [once: {topic: invoices}]
