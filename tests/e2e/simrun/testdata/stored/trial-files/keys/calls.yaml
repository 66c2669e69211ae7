# Calls to the endpoint as effects.
services:
  billing: {command: ../app -service call}
endpoint: {takes: 20ms}
schema_registry: true
load: [{topic: orders}]
promises:
  - once: {calls: /charge}
faults: 2s kill billing-1 before commit for 1s
