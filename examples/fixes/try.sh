#!/bin/sh
# Tries the service of a bug in bugs.txt. FIXED=1 selects the release with the fix. Further arguments go to simrun try:
#   FIXED=1 sh examples/fixes/try.sh kafkago-heartbeat --seed 2
# It installs each release once, into Trial's cache, and the trial runs there. SIMRUN names the program simrun.
# shellcheck disable=SC2086 # The columns are lists of words.
set -euf
here=$(cd "$(dirname "$0")" && pwd)
name=${1:-}

column() { NAME=$name awk -F ' *[|] *' -v n="$1" '!/^#/ && $1 == ENVIRON["NAME"] { print $n }' "$here/bugs.txt"; }

packages=$(column 2) version=$(column 3) service=$(column 5) flags=$(column 6)
if [ -z "$packages" ]; then
  echo "usage: $0 BUG [FLAGS]" >&2
  echo "bugs:$(awk '!/^#/ { printf " %s", $1 }' "$here/bugs.txt")" >&2
  exit 2
fi
shift
[ "${FIXED:-0}" != 1 ] || version=$(column 4)
library=${packages%% *} source=${service%% *}
others=${packages#"$library"}

simrun=$(command -v "${SIMRUN:-simrun}") || { echo "$0: put simrun into PATH, or name it in SIMRUN" >&2 && exit 2; }
simrun=$(realpath "$simrun")
folder=${TRIAL_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/trial}/fixes/$name-$version-$(echo "$packages" | cksum | cut -d ' ' -f 1)
mkdir -p "$folder/service"
cd "$folder/service"

# once runs a command, unless it has succeeded for this release before.
once() {
  [ -e ../installed ] || "$@" >&2
  touch ../installed
}

# pom prints a project for Maven. Each argument is a dependency, as GROUP:ARTIFACT:VERSION.
pom() {
  echo '<project><modelVersion>4.0.0</modelVersion><groupId>example</groupId><artifactId>service</artifactId><version>1</version><dependencies>'
  printf '%s\n' "$@" | awk -F : '{ printf "<dependency><groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version></dependency>\n", $1, $2, $3 }'
  echo '</dependencies></project>'
}

case $source in
python/*)
  once python3 -m pip install -q --no-warn-conflicts --only-binary :all: --upgrade --target ../site-packages "$library==$version" $others
  cp "$here/$source" .
  export PYTHONPATH="${PWD%/*}/site-packages"
  command="python3 ${service#*/}"
  ;;
node/*)
  once npm install --silent --no-audit --no-fund --ignore-scripts --prefix . "$library@$version" $others
  cp "$here/$source" .
  command="node ${service#*/}"
  ;;
go/*)
  cp "$here/$source/main.go" .
  [ -e go.mod ] || go mod init service
  once go get "$library@v$version" $others
  CGO_ENABLED=0 GOFLAGS='' go build -mod=mod -buildvcs=false -o service .
  command="./service${service#"$source"}"
  ;;
java/*)
  class=$(basename "$source" .java)
  pom org.slf4j:slf4j-api:2.0.17 org.slf4j:slf4j-simple:2.0.17 "$library:$version" $others >../pom.xml
  once mvn -q -B -f ../pom.xml dependency:copy-dependencies -DoutputDirectory=service/lib
  if ! cmp -s "$here/$source" "$class.java"; then
    javac -proc:none -cp 'lib/*' -d ../classes "$here/$source"
    jar cf service.jar -C ../classes .
    cp "$here/$source" .
  fi
  command="java -Dorg.slf4j.simpleLogger.defaultLogLevel=warn -cp service.jar:lib/* $class${service#"$source"}"
  ;;
esac
exec "$simrun" try --in orders --out invoices $flags "$@" -- $command
