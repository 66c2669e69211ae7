# Repeats recorded responses of Docker with the containerd store, and refuses any other command.
# NAME.json is the output of docker image inspect, and NAME.tar.gz that of docker save. plain, attested and mixed are from
# Docker 28.5.2, and classic is from 20.10.24. multi, z and the texts in this file are from 26.1.5.
# A build only saves its input, and gives its tags to the image plain.
# A test sets $RECORDED to this folder, and may set $STOPPED, $KERNEL, $COMPOSE_RELEASE, $NO_PLUGINS, $SAVE_FAILS and $INSPECT_FAILS.
refuse() { echo "$1" >&2; exit 1; }
daemon() { refuse "Error response from daemon: $1"; }
find_image() {
	grep -qsxF "$1" tags && set -- plain:1
	image=$(grep -lF "\"$1\"" "$RECORDED"/*.json) || daemon "No such image: $1"
}
for last; do :; done
[ -z "$STOPPED" ] || refuse "Cannot connect to the Docker daemon at unix:///var/run/docker.sock. Is the docker daemon running?"
case $1 in buildx | compose) [ -z "$NO_PLUGINS" ] || refuse "docker: '$1' is not a docker command." ;; esac
case "$*" in
version) ;;
"info --format {{.KernelVersion}}") echo "${KERNEL:-6.18.44}" ;;
"version --format {{.Client.Version}}") echo 26.1.5+dfsg1 ;;
"buildx version") echo github.com/docker/buildx 0.13.1+ds1 0.13.1+ds1-3 ;;
"compose version") echo Docker Compose version "${COMPOSE_RELEASE:-2.26.1-4}" ;;
"compose --project-name=trial-build --file=- build $last")
	env | grep ^TRIAL_SECRET >>env
	tee -a stdin | grep -o '"image":"[^"]*' | cut -d'"' -f4 >>tags ;;
"build "*)
	env | grep ^TRIAL_SECRET >>env
	cat >>stdin
	for x; do
		case $x in
		--secret=* | --build-context=*) [ "$DOCKER_BUILDKIT" != 0 ] && [ -z "$NO_PLUGINS" ] || refuse "unknown flag: ${x%%=*}" ;;
		--tag=*) echo "${x#*=}" >>tags ;;
		esac
	done ;;
"image inspect --format {{.Id}} $last")
	[ -z "$INSPECT_FAILS" ] || daemon "$INSPECT_FAILS"
	find_image "$last"
	cut -d'"' -f4 "$image" ;;
"image inspect --format {{json .}} $last")
	find_image "$last"
	sed 's/^.//; s/.$//' "$image" ;;
"save $last")
	[ -z "$SAVE_FAILS" ] || daemon "$SAVE_FAILS"
	[ ${#last} != 64 ] || daemon "invalid repository name ($last), cannot specify 64-byte hexadecimal strings"
	find_image "$last"
	gzip -dc "${image%.json}.tar.gz" ;;
*) refuse "no recorded response for: docker $*" ;;
esac
