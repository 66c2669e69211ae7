# shellcheck shell=bash
step debian pg_ctlcluster postgresql
step debian g++ build-essential # with the next two for Confluent's client for Node, if it finds no binary
step debian /usr/include/openssl/ssl.h libssl-dev
step debian /usr/include/zlib.h zlib1g-dev
step go -C examples/findings/go vet ./...
