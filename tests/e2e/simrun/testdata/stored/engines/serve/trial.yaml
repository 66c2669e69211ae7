# A service beside another engine.
kafka: {brokers: 1, engine: serve.yaml}
services:
  app: {command: ../billing}
load: [{topic: orders}]
promises:
  - at-least-once: {topic: invoices}
faults: 2s kill app-1 after commit for 1s
