#!/bin/sh
# Tries the service of a bug in bugs.txt. FIXED=1 selects the release with the fix. Further arguments go to simrun try:
#   FIXED=1 sh examples/fixes/try.sh kafkago-heartbeat --seed 2
# It installs each release once, into Trial's cache, and the trial runs there. SIMRUN names the program simrun.
# The exit status is that of simrun try, or 2 if the release can't be installed or doesn't start.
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

cannot_run() { echo "$0: $name can't run with $library $version: $*" >&2 && exit 2; }

case $source in
python/*) # Most of these releases have no wheels for a newer Python. Version managers read the file, too, hence the cd.
  tool=python$(cat "$here/python/.python-version")
  python=$(cd "$here/python" && "$tool" -c 'import sys; print(sys.executable)') && runtime="$python $("$python" -VV)"
  ;;
node/*) tool=node && runtime=$(node --version) ;;
go/*) tool=go && runtime=$(go version) ;;
java/*) tool=javac && runtime=$(javac --version) ;;
esac || cannot_run "it needs $tool in PATH"

folder=${TRIAL_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/trial}/fixes/$name-$version-$(echo "$packages $runtime" | cksum | cut -d ' ' -f 1)
mkdir -p "$folder/service"
cd "$folder/service"

# once runs a command, unless it has succeeded for this release and runtime before.
once() {
  [ -e ../installed ] || "$@" >&2 || cannot_run "the installation failed"
  touch ../installed
}

pip_install() {
  "$python" -m venv --clear --without-pip ../venv &&
    "$python" -m pip --python ../venv/bin/python install -q --only-binary :all: "$@"
}

# pom prints a project for Maven. Each argument is a dependency, as GROUP:ARTIFACT:VERSION.
pom() {
  echo '<project><modelVersion>4.0.0</modelVersion><groupId>example</groupId><artifactId>service</artifactId><version>1</version><dependencies>'
  printf '%s\n' "$@" | awk -F : '{ printf "<dependency><groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version></dependency>\n", $1, $2, $3 }'
  echo '</dependencies></project>'
}

case $source in
python/*)
  once pip_install "$library==$version" $others
  cp "$here/$source" .
  command="${PWD%/*}/venv/bin/python ${service#*/}"
  ;;
node/*)
  once npm install --silent --no-audit --no-fund --ignore-scripts --prefix . "$library@$version" $others
  cp "$here/$source" .
  command="node ${service#*/}"
  ;;
go/*)
  source=$source/main.go
  cp "$here/$source" .
  [ -e go.mod ] || go mod init service
  once go get "$library@v$version" $others
  CGO_ENABLED=0 GOFLAGS='' go build -mod=mod -buildvcs=false -o service . || cannot_run "the build failed"
  command="./service${service#"${source%/*}"}"
  ;;
java/*)
  class=$(basename "$source" .java)
  pom org.slf4j:slf4j-api:2.0.20 org.slf4j:slf4j-simple:2.0.20 "$library:$version" $others >../pom.xml
  once mvn -q -B -f ../pom.xml dependency:copy-dependencies -DoutputDirectory=service/lib
  if ! cmp -s "$here/$source" "$class.java"; then
    javac -proc:none -cp 'lib/*' -d ../classes "$here/$source" || cannot_run "the build failed"
    jar cf service.jar -C ../classes .
    cp "$here/$source" .
  fi
  command="java -Dorg.slf4j.simpleLogger.defaultLogLevel=warn -cp service.jar:lib/* $class${service#"$source"}"
  ;;
esac

# simrun exits with 1 for a crash at start-up, as it does for a bug, so a new installation first has to process records without
# faults. The exception is a release whose symptom is that it doesn't.
works=../works-$({ echo "$flags $command" && cat "$simrun" "$here/$source"; } | cksum | cut -d ' ' -f 1)
if [ ! -e "$works" ] && { [ "${FIXED:-0}" = 1 ] || ! column 8 | grep -q '^<not-working>'; }; then
  : >../start.md
  "$simrun" try --in orders --out invoices $flags --faults none --artifacts '' --json --summary ../start.md -- $command |
    grep -E '^\{"verdict":"(pass|fail)"' >../start.json || cannot_run "it doesn't work without faults
$(cat ../start.md)"
  mv ../start.json "$works"
fi
exec "$simrun" try --in orders --out invoices $flags "$@" -- $command
