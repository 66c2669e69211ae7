# shellcheck shell=bash
step debian mvn maven
step debian javac default-jdk-headless
step debian buildah buildah
step debian mmdebstrap mmdebstrap
step on_path kube-apiserver kubernetes-server etcd
