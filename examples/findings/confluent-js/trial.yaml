services:
  app:
    command: node billing.cjs
load: {topic: orders}
promises: [at-least-once: {topic: invoices}]
