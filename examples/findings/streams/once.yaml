services:
  app:
    command: java Billing
load: {topic: orders}
promises: [once: {topic: invoices}]
