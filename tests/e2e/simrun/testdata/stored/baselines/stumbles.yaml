services: {app: {command: ./app -reacting-service stumbles, replicas: 1}}
load: {topic: orders}
promises: [at-least-once: {calls: /charge}]
