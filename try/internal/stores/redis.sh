# shellcheck shell=sh disable=SC2154
program=redis-cli
has valkey-cli && program=valkey-cli
case $detail in \$*) detail=$(printenv "$(printf %s "$detail" | tr -d '{}$')") ;; esac
password=$(secret "${detail:-${REDIS_PASSWORD:-$VALKEY_PASSWORD}}" "$REDIS_PASSWORD_FILE")
[ -n "$password" ] && export REDISCLI_AUTH="$password"

# Each element is a row. A key that expires is a cache or a lock, and no result.
script='
local out = {"ok"}
local function row(fields) out[#out + 1] = cjson.encode(fields) end
local function pairs_of(list, f) for i = 1, #list, 2 do f(list[i], list[i + 1]) end end
local function object(list)
  local fields = {}
  pairs_of(list, function(name, value) fields[name] = value end)
  return fields
end
local function each(list) for _, value in ipairs(list) do row({value = value}) end end
local read = {
  string = function(key) each({redis.call("get", key)}) end,
  list = function(key) each(redis.call("lrange", key, 0, -1)) end,
  set = function(key) each(redis.call("smembers", key)) end,
  hash = function(key) row(object(redis.call("hgetall", key))) end,
  zset = function(key) pairs_of(redis.call("zrange", key, 0, -1, "withscores"), function(v, s) row({value = v, score = s}) end) end,
  stream = function(key) for _, entry in ipairs(redis.call("xrange", key, "-", "+")) do row(object(entry[2])) end end,
}
for db in redis.call("info", "keyspace"):gmatch("db(%d+):") do
  redis.call("select", db)
  local keys = redis.call("keys", "*")
  table.sort(keys)
  for _, key in ipairs(keys) do
    local f = read[redis.call("type", key).ok]
    if f and redis.call("ttl", key) < 0 then
      out[#out + 1] = "# " .. key:gsub("%c", "?")
      f(key)
    end
  end
end
return out'

dump() {
  for host in 127.0.0.1 "$HOSTNAME"; do
    rows=$($program -h "$host" -p "${port:-6379}" --raw eval "$script" 0)
    case $rows in ok*) printf '%s\n' "$rows" && return ;; esac
  done
  printf '%s\n' "$rows" >&2
  exit 1
}
