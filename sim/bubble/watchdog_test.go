package bubble

import (
	"testing"
	"time"
)

func TestABusyMachineGetsMorePatience(t *testing.T) {
	const s = time.Second
	for _, x := range []struct {
		real, cpu time.Duration
		want      bool
	}{{9 * s, 0, false}, {9 * s, 18 * s, false}, {10 * s, s / 10, true}, {10 * s, 10 * s, true}, {30 * s, 6 * s, false}, {50 * s, 10 * s, true}, {60 * s, 6 * s, true}} {
		if got := exhausted(10*s, x.real, x.cpu); got != x.want {
			t.Errorf("%+v: %v", x, got)
		}
	}
}

func TestOnlyLibrdkafkaInABubbleEndsTheRun(t *testing.T) {
	const poll = "github.com/confluentinc/confluent-kafka-go/v2/kafka._Cfunc__rk_queue_poll(0x1)\n"
	for stack, want := range map[string]bool{
		"goroutine 7 [syscall, synctest bubble 1]:\n" + poll:                                                              true,
		"goroutine 7 [syscall, synctest bubble 1]:\nexample.com/mine._Cfunc_rd_kafka_flush(0x1)\n":                        true,
		"goroutine 7 [syscall, synctest bubble 1]:\nexample.com/kafka._Cfunc_sqlite3_step(0x1)\n":                         false,
		"goroutine 6 [sleep, synctest bubble 1]:\nmain.f()\n\ngoroutine 7 [syscall] {a: \"synctest bubble 1\"}:\n" + poll: false,
	} {
		if got := inLibrdkafka([]byte(stack)); got != want {
			t.Errorf("%v for\n%s", got, stack)
		}
	}
}

func TestOnlyARealTickerOfMetricsEndsTheRun(t *testing.T) {
	for state, want := range map[string]bool{"chan receive, synctest bubble 1": true, "chan receive (durable), synctest bubble 1": false, "chan receive, 2 minutes": false} {
		stack := "goroutine 7 [" + state + "]:\ngithub.com/rcrowley/go-metrics.(*meterArbiter).tick(...)\n"
		if got := inAnyBubble([]byte(stack), realTicker); got != want {
			t.Errorf("%s: %v", state, got)
		}
	}
}
