# shellcheck shell=bash
step debian buildah buildah
step debian mmdebstrap mmdebstrap
step on_path kube-apiserver kubernetes-server etcd
