// Package try shows that simrun try --confirm repeats a failure beside Apache Kafka. Run it after a change of
// try/command/confirm.go or sim/brokers.
package try
