# shellcheck shell=bash
step debian redis-server redis-server
