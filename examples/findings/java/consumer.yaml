services:
  app:
    command: java Billing consumer
load: {topic: orders}
promises: [at-least-once: {topic: invoices}]
