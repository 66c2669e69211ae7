services:
  app:
    command: java Billing
load: {topic: orders}
promises: [at-least-once: {topic: invoices}]
