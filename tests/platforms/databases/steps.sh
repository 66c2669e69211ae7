# shellcheck shell=bash
step debian pg_ctlcluster postgresql
step debian redis-server redis-server
step debian sqlite3 sqlite3
step on_path mysqld mysql-server mysql-client
step on_path mongod mongodb
step on_path mongoexport mongo-tools
