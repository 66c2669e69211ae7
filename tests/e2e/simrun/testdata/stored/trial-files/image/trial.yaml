# The keys of images. Without a container engine, image stands in for build.
services:
  job:
    image: docker-archive:image.tar
    build: {context: ., dockerfile: Dockerfile, target: final, args: {VERSION: 1}}
    user: "1234:1234"
    init: true
    working_dir: /mounted
    volumes: [{type: bind, source: ., target: /mounted, read_only: true}]
    command: [/bin/sh, job.sh]
  inline:
    image: docker-archive:image.tar
    build: {dockerfile_inline: FROM scratch}
    entrypoint: [/bin/sh, -c, ":"]
  billing:
    command: ../app -service
    replicas: 1
    depends_on: {job: {condition: service_completed_successfully}, inline: {condition: service_completed_successfully}}
load: {topic: orders}
promises: [once: {topic: invoices}]
faults: none
