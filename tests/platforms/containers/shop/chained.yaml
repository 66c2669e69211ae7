# One context is the image of another service. Compose before 2.33 lacks that, so Trial then passes all keys as flags.
services:
  shop:
    image: ${REPOSITORY}/chained
    build:
      additional_contexts: {localhost/project: "service:files"}
  files:
    scale: 0
    build:
      labels: {project: "${COMPOSE_PROJECT_NAME}"}
      dockerfile_inline: |
        FROM scratch
        COPY shop.sh /
