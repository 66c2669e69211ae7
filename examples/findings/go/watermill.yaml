services:
  app:
    command: watermill
load: {topic: orders}
promises: [at-least-once: {topic: invoices}]
