services:
  app:
    command: java Billing classic
load: {topic: orders}
promises: [at-least-once: {topic: invoices}]
