services:
  app:
    command: python3 billing_kombu.py
load:
  topic: orders
  value: {body: "{{id}}", content-type: text/plain, content-encoding: utf-8, properties: {delivery_tag: "{{uuid}}", delivery_info: {}}}
promises: [at-least-once: {topic: invoices}]
