# shellcheck shell=bash
step debian pg_ctlcluster postgresql
