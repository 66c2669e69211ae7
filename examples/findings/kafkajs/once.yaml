services:
  app:
    command: node once.cjs
load: {topic: orders}
promises: [once: {topic: invoices}]
