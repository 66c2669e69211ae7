kafka:
  users: {alice: wonderland}
services:
  app:
    command: ../app -service
    code: [., "!migrations"]
    deploy: {replicas: 1, resources: {limits: {memory: 512m}}}
load: {topic: orders, keys: 4, value: {id: "{{id}}", amount: {{random}}, at: "{{time}}", note: text}}
promises: [at-least-once: {topic: invoices}]
