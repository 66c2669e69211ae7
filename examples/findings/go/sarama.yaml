services:
  app:
    command: sarama
load: {topic: orders}
promises: [at-least-once: {topic: invoices}]
