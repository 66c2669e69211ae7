# shellcheck shell=bash
step on_path gradle gradle
