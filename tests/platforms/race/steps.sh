# shellcheck shell=bash
# The whole real server with the race detector, which needs another build of the engine. Run this after a change of host/serve.
step debian cc gcc
step with_race_detector ./host/serve
step env CGO_ENABLED=1 go test -C tests -race -count=1 ./e2e/serve
