set -ex
test "$1 $2 $3" = "billing-1 1 $KAFKA_BOOTSTRAP_SERVERS"
test "$SPRING_KAFKA_BOOTSTRAP_SERVERS" = "$3"
test "$ENDPOINT $REGISTRY" = "$ENDPOINT_URL $SCHEMA_REGISTRY_URL"
test "$CACHE" = cache:6379
test "$GIVEN $DEFAULT $DOLLAR $NUMBER" = 'given fallback 5$ 7'
test "$RELEASED_VARIABLE" = given
exec ../../app -service registry tls localhost
