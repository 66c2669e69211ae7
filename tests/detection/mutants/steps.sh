# shellcheck shell=bash
# shellcheck disable=SC2034
tags=mutants
