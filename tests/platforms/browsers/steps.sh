# shellcheck shell=bash
step debian chromium chromium || return
step typed_pages
