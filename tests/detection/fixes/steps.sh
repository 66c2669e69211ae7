# shellcheck shell=bash
step go -C examples/fixes/go vet ./...
python=$(<examples/fixes/python/.python-version)
step on_path "python$python" "python=$python" pip
