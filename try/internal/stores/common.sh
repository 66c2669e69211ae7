# shellcheck shell=sh disable=SC2034
# The beginning of each script. The remaining arguments call one of its functions.
case $1 in /*) PATH=$1:$PATH ;; esac
port=$2 detail=$3
shift 3

has() { command -v "$1" >/dev/null; }

# secret prints a value, or else the content of a file.
secret() {
  if [ -n "$1" ]; then printf %s "$1"; elif [ -n "$2" ]; then cat "$2"; fi
}
