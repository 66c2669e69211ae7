# shellcheck shell=bash
step debian kcat kcat
step debian g++ build-essential # with the next two for Confluent's client for Node, which compiles librdkafka
step debian /usr/include/openssl/ssl.h libssl-dev
step debian /usr/include/zlib.h zlib1g-dev
step conda jdk8 bin/java openjdk=8 # for releases before 3.0; Trial looks for it there
