package sharedmem

import (
	"reflect"
	_ "unsafe" // for go:linkname

	"trial/sim/internal/process"
)

// kafkaGoTransport is nil in a test without that library.
//
//go:linkname kafkaGoTransport github.com/segmentio/kafka-go.DefaultTransport
var kafkaGoTransport interface{ roundTrip() }

// Obstacle says how a dead process stops the living ones through memory, which real processes do not share. It is "" if none does.
func Obstacle() string {
	if locks := process.AwaitedLocks(); len(locks) > 0 {
		return "goroutines wait for a mutex that a killed process locked in " + locks[0] +
			". Do not block while holding a mutex that instances share; Cluster.Transaction is a database without locks"
	}
	if t := reflect.Indirect(reflect.ValueOf(kafkaGoTransport)); t.Kind() == reflect.Struct {
		if pools := t.FieldByName("pools"); pools.Kind() == reflect.Map && pools.Len() > 0 {
			return "all instances share kafka-go's default transport, whose connections die with the first process that used it. " +
				"Give each Writer its own: Transport: &kafka.Transport{}"
		}
	}
	return ""
}
