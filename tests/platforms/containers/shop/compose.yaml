# The build and the start of this service fail if Trial drops one of its keys.
services:
  shop:
    image: ${REPOSITORY}/shop
    build:
      context: .
      args: {BASE: "${REPOSITORY}/base", PRICE: $$5}
      secrets: [licence, token]
      ssh: ["deploy=${INPUTS}/key.pem"]
      # Docker takes the name of a dropped context for an image, so these names are of no public registry.
      additional_contexts: {localhost/inputs: "${INPUTS}", localhost/project: .}
      network: none
      extra_hosts: ["mirror:127.0.0.7"]
    command: sh -c 'grep -qx EUR /currency && grep -qx opensesame /run/secrets/token && exec sh /app/shop.sh'
    ports: ["8000:8000"]
    configs: [currency]
    secrets: [token]
configs:
  currency: {content: EUR}
secrets:
  licence: {file: "${INPUTS}/licence"}
  token: {environment: TOKEN}
x-trial:
  load: {command: sh smoke-test.sh, service: shop}
