# The same service for the legacy builder, which has no secrets and no further contexts.
services:
  shop:
    image: ${REPOSITORY}/legacy
    build:
      dockerfile_inline: |
        FROM ${REPOSITORY}/base
        COPY . .
    command: sh /shop.sh
    ports: ["8000:8000"]
x-trial:
  load: {command: sh smoke-test.sh, service: shop}
