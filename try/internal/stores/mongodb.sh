# shellcheck shell=sh disable=SC2154
user=${MONGO_INITDB_ROOT_USERNAME:-${MONGODB_ROOT_USER:-root}}
password=$(secret "${MONGO_INITDB_ROOT_PASSWORD:-$MONGODB_ROOT_PASSWORD}" "$MONGO_INITDB_ROOT_PASSWORD_FILE")

client() {
  [ -n "$password" ] && set -- "$@" --username "$user" --password "$password" --authenticationDatabase admin
  "$@" --host 127.0.0.1 --port "${port:-27017}" || "$@" --host "$HOSTNAME" --port "${port:-27017}"
}

# The Database Tools are in the official image, and start much faster than mongosh.
dump() {
  folder=$(mktemp -d) || exit
  trap 'rm -r "$folder"' EXIT
  client mongodump --out "$folder" || exit
  for file in "$folder"/*/*.bson; do
    name=${file#"$folder"/}
    name=${name%.bson}
    case $name in admin/* | config/* | local/*) continue ;; esac
    [ -s "$file" ] || continue
    printf '# %s.%s\n' "${name%%/*}" "${name#*/}"
    bsondump --quiet "$file" || exit
  done
}
