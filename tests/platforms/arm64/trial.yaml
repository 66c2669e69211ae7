# A project of images for check_image. The service is the Go example, which is mounted from outside the project.
services:
  app:
    image: docker-archive:../base.tar
    command: /app/billing
    volumes: ['../bin:/app:ro']
load: {topic: orders}
promises:
  - at-least-once: {topic: "${RESULTS}"}
