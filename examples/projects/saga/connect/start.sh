#!/bin/sh
# A task fails if the database is away at its start, and Connect never restarts a failed task. This loop does, as an operator would.
restart() {
  curl -fs -m 10 -o /dev/null -X POST "http://localhost:8083/connectors/outbox/restart?includeTasks=true&onlyFailed=$1"
}
while sleep 20; do
  # A failed task stays RUNNING if Kafka has refused its new status. Only the log shows that.
  if [ -s /tmp/status-errors.log ]; then
    restart false && : >/tmp/status-errors.log
  else
    restart true
  fi
done &
exec java -Xmx256m -Dlog4j.configuration=file:log4j.properties -cp 'lib/*' org.apache.kafka.connect.cli.ConnectDistributed worker.properties
