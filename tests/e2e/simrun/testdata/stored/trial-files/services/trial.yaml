# The keys of services that Compose also has. The script ends with an error if a key has lost its meaning.
version: "3.9"
name: shop
x-checks: &checks {interval: 1s, timeout: 2s, start_period: 1m, start_interval: 100ms, retries: 3}
groups:
  g: {config: {consumer.session.timeout.ms: 50000}}
volumes:
  state: {name: state, labels: {team: shop}, driver: local}
services:
  migration:
    entrypoint: [sh, -c]
    command: [echo migrated]
  store:
    command: ../app -service counter
    ready: {port: 7000}
    healthcheck: {<<: *checks, test: [CMD, ../app, -service, get, "localhost:7000"]}
    stop_signal: SIGINT
    restart: unless-stopped
    volumes: ["state:/var/lib/store"]
  search:
    command: ../app -service counter
    port: 9200
    healthcheck: {test: "false", disable: true}
    restart: on-failure:3
  billing:
    command: sh start.sh {{replica}}
    working_dir: work
    deploy: {replicas: 1}
    env_file:
      - first.env
      - {path: raw.env, format: raw}
      - {path: absent.env, required: false}
    environment: {SECOND: environment, OF_DOT_ENV: "${OF_DOT_ENV:?is missing}", SET: "${OF_DOT_ENV:+yes}"}
    volumes:
      - {type: volume, source: files, target: data, read_only: false}
    depends_on:
      migration: {condition: service_completed_successfully}
      store: {condition: service_healthy, restart: true}
      search: {condition: service_started, required: false}
load: {topic: orders}
promises:
  - at-least-once: {topic: invoices, dead_letter: dead, unless: [crashes]}
  - within: {topic: invoices, dead_letter: dead, time: 2m}
  - once: {topic: dead, where: key endsWith "7"}
  - at-least-once: {ends: [invoices, {topic: dead, where: value.n > 0}]}
faults: none
