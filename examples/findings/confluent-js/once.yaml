services:
  app:
    command: node billing.cjs transactions
load: {topic: orders}
promises: [once: {topic: invoices}]
