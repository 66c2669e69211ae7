# Repeats the responses of Docker 28.5.2 with the containerd store, and refuses any command without a recorded one.
# NAME.json is the output of docker image inspect, and NAME.tar.gz that of docker save. classic is from Docker 20.10.24.
# Each image has the file /text. $RECORDED is this folder. A test lets commands fail with $SAVE_FAILS and $INSPECT_FAILS.
refuse() { echo "$1" >&2; exit 1; }
daemon() { refuse "Error response from daemon: $1"; }
find_image() {
	image=$(grep -lF "\"$1\"" "$RECORDED"/*.json) || daemon "No such image: $1"
}
for last; do :; done
case "$*" in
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
