# shellcheck shell=bash disable=SC2154
# The checks with a Docker engine. They change only images and containers that have $name in their names or labels.
name=$(<name)
export REPOSITORY=localhost/$name INPUTS=$work/inputs COMPOSE_PROJECT_NAME=$name COMPOSE_ANSI=never
export TRIAL_CACHE=$work/home/cache TRIAL_CONTAINER_ENGINE=docker
user=$((EUID == 0 ? 4321 : EUID))

# as_user runs a command as an ordinary user who may use the engine. See start_engine for setarch.
as_user() {
  local become=()
  if [ $EUID = 0 ]; then
    export DOCKER_HOST=${DOCKER_HOST:-$(docker context inspect --format '{{.Endpoints.docker.Host}}')}
    become=(setpriv --reuid $user --regid $user --groups "$(stat -Lc %g "${DOCKER_HOST#unix://}")" env -u DOCKER_CONFIG HOME="$work/home")
  fi
  setarch -R "${become[@]}" "$@"
}

check_load() {
  docker info --format 'Docker {{.ServerVersion}} with the storage driver {{.Driver}}'
  docker load -q -i base.tar
  docker load -q -i trial-linux-amd64.tar
  rm -rf home
  mkdir home
  cp -r shop home
  chown -R $user home
}

# finds_mistake kills the shop while it has an order.
finds_mistake() {
  cd "$work/home/shop"
  as_user rm -rf simrun-try
  exits 1 as_user simrun try --lines shipped --faults 'brief: 1s kill shop for 1s' --patience 5m "$@"
  shows '^reading .*shop from docker' 'in virtual time' '^FAIL: at-least-once'
}

# replays runs the replay line. A build now has simrun-try in its context.
replays() {
  exits 1 as_user sh -c "$(replay_line "$output")"
  shows 'bit for bit'
  lacks '^reading ' # another image could give the same hash
}

check_trial() {
  finds_mistake
  replays
  grep '^hash: ' "$output" >"$work/home/hash"
}

check_legacy_builder() {
  export DOCKER_BUILDKIT=0
  finds_mistake legacy.yaml
  replays
}

# check_relaunch lets simrun start itself in a container, as it does on macOS and Windows. It takes the image of check_trial by its name.
check_relaunch() {
  rm -rf "$TRIAL_CACHE"
  export TRIAL_RUN_IN=$REPOSITORY/trial:4.3.0 TRIAL_IMAGES=shop=$REPOSITORY/shop
  finds_mistake -v --junit ../results.xml
  shows 'docker runs this test'
  lacks '--debug'
  grep -q '<failure' ../results.xml
  replays
  shows "$(<"$work/home/hash")"
  exits 0 find . ../results.xml "$TRIAL_CACHE" ! -uid $user
  lacks .
}

# check_guide has the guide's first command, which names no image for the load.
check_guide() {
  TRIAL_RUN_IN=$REPOSITORY/trial:4.3.0 COMPOSE_FILE=compose.yaml:chained.yaml finds_mistake --load-command 'sh smoke-test.sh'
  shows 'runs in the image of shop, because it needs wget'
}

check_broker() (
  trap 'docker compose -f broker.yaml down --volumes' EXIT
  exits 0 docker compose -f broker.yaml run --rm -T topics
  shows 'Created topic orders'
  exits 0 simrun check --bootstrap 127.0.0.1:19477 --workloads records --for 3s --rate 20 --wait 5m --artifacts ''
)

# check_remove fails if a container is left, because Docker then keeps its image.
check_remove() {
  for filter in "label=project=$name" "reference=$REPOSITORY/*"; do
    docker images --format '{{.Repository}}:{{.Tag}}' --filter "$filter"
  done | xargs docker rmi | grep ^Untagged
}

# The rest is only for the emulated computer.

# start_engine starts Docker with the store $1, which is that of containerd if $2 is true.
# With fixed addresses the emulator translates a program only once, and a call of docker takes a quarter of the time.
start_engine() {
  echo 0 >/proc/sys/kernel/randomize_va_space
  [ ! -e /run/docker.pid ] || kill "$(</run/docker.pid)"
  while [ -e /run/docker.pid ]; do sleep 1; done
  echo "{\"data-root\": \"/var/lib/docker-$1\", \"features\": {\"containerd-snapshotter\": $2}}" >/run/daemon.json
  dockerd --config-file /run/daemon.json &>"/run/$1.log" &
  until grep -qs 'API listen' "/run/$1.log"; do
    kill -0 $! || { cat "/run/$1.log"; return 1; }
    sleep 1
  done
  exits 0 docker info --format '{{.Driver}}'
}

check_containerd_store() {
  start_engine containerd true
  shows '^overlayfs$'
}

check_classic_store() {
  start_engine classic false
  shows '^overlay2$'
}

# check_random_addresses restores the default, because simrun must fix the addresses itself under Docker's seccomp profile.
check_random_addresses() { echo 2 >/proc/sys/kernel/randomize_va_space; }
