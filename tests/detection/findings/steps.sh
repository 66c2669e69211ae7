# shellcheck shell=bash
step debian pg_ctlcluster postgresql
step debian g++ build-essential # with the next two for Confluent's client for Node, if it finds no binary
step debian /usr/include/openssl/ssl.h libssl-dev
step debian /usr/include/zlib.h zlib1g-dev
step go -C examples/findings/go vet ./...
while read -r python; do
  step on_path "python$python" "python=$python" pip </dev/null
done < <(sort -u examples/findings/*/.python-version)
