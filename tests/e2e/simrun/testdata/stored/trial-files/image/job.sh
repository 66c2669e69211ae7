set -ex
test "$OF_IMAGE $PWD" = "1 /mounted"
test $$ != 1
while read -r name id _; do test "$name" != Uid: || uid=$id; done </proc/self/status
test "$uid" = 1234
