# A share consumer that rejects one record, which becomes a dead letter.
groups:
  g: {config: {errors.deadletterqueue.topic.name: dlq.orders, share.delivery.count.limit: 3}}
services:
  shipping: {command: ../app -service share reject}
load: [{topic: orders}]
promises:
  - at-least-once: {topic: invoices, dead_letter: dlq.orders}
faults: 2s kill leader of orders-0 for 3s
