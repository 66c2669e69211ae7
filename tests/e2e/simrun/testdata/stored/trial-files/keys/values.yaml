# A load file whose lines are values, without placeholders.
services:
  billing: {command: ../app -service, replicas: 1}
load: [{topic: orders, file: values.jsonl}]
promises:
  - once: {topic: invoices, by: field order, as: field order}
faults: calm
