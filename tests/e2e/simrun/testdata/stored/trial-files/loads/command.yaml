services:
  api: {command: ../app -service api, port: 8080, replicas: 1}
load:
  command: sh order.sh {{id}}
  working_dir: scripts
  environment: {WORD: made}
  rate: 2/s
  concurrency: 2
  repeat: true
  timeout: 30s
  acked: 'made (\S+)'
promises: [once: {topic: orders}]
faults: none
