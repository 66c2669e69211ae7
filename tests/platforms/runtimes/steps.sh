# shellcheck shell=bash
step debian pg_ctlcluster postgresql
step debian redis-server redis-server
step debian sqlite3 sqlite3
step debian kcat kcat
