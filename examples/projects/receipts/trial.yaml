topics: {priced: {}}
services:
  receipts:
    command: venv/bin/python v2.py
    manifest: k8s.yaml
    previous:
      command: venv/bin/python v1.py
      livenessProbe: false # release 1 has no server
      readinessProbe: false
load: {topic: orders}
promises:
  - at-least-once: {topic: receipts}
