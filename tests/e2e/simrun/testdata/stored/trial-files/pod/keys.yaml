services:
  app:
    command: ../app -pod
    replicas: 1
    code: off
    mem_limit: 512m
    strategy: Recreate
    minReadySeconds: 2
    previous: {command: ../app -pod old, working_dir: ., livenessProbe: false}
    healthcheck: {test: "true", interval: 5s}
    startupProbe: {tcpSocket: {port: 8080}, periodSeconds: 1, failureThreshold: 30}
    livenessProbe: {exec: {command: ["true"]}, initialDelaySeconds: 1, timeoutSeconds: 2}
    readinessProbe: healthcheck
    lifecycle: {preStop: {sleep: {seconds: 1}}}
load: {topic: orders}
promises: [at-least-once: {topic: invoices}]
