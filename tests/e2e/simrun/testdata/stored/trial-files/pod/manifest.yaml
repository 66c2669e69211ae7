services:
  app:
    command: ../app -pod
    manifest: {file: k8s.yaml, name: shop-api, container: api}
    environment: {RELEASE: 2}
    previous: {environment: {RELEASE: 1}}
load: {topic: orders}
promises: [at-least-once: {topic: invoices}]
