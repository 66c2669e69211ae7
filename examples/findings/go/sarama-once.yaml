services:
  app:
    command: sarama transactions
load: {topic: orders}
promises: [once: {topic: invoices}]
