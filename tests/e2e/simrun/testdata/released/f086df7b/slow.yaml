topics: {orders: {partitions: 1}, invoices: {partitions: 1}}
services: {app: {command: ./app -slow-sink 90s early}}
load: {topic: orders}
promises: [at-least-once: {topic: invoices}]
