services: {app: {command: ./billing}}
load: {topic: orders}
promises: [at-least-once: {topic: invoices}]
