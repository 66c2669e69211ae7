// Package files reads what a user writes: trial.yaml, Compose files, Kubernetes manifests, workloads and schemas. A file's name begins
// with the package of sim/service that it tests.
package files
