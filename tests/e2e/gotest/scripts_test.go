package gotest

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/client"
	"trial/sim/simtest"
	"trial/tests/internal/clientscripts"
)

func TestSimulatedClientsFollowTheScripts(t *testing.T) {
	clientscripts.Each(t, func(t *testing.T, s clientscripts.Script) {
		simtest.Run(t, clientscripts.Config, func(c *simtest.Cluster) {
			results := c.Effects("results")
			c.Service("app", 1, func(p *simtest.Process) error {
				player := scriptPlayer{p: p, protocol: s.Protocol}
				step := 0
				report := func(result string) {
					step++
					c.Logf("result: %d %s", step, result)
					results.Add(fmt.Sprint(step, " ", result))
				}
				defer report("woken")
				for _, call := range s.Calls {
					verb, argument, _ := strings.Cut(call, " ")
					report(player.play(verb, argument))
					if verb == "load" || verb == "fault" {
						p.Sleep(2 * time.Second)
					}
				}
				return nil
			})
			s.Follow(c, results)
		})
	})
}

// scriptPlayer is the counterpart of tests/platforms/kafka/gotests/testdata/ScriptPlayer.java.
type scriptPlayer struct {
	p        *simtest.Process
	protocol client.Protocol
	in       *simtest.GroupConsumer
	out      *simtest.TransactionalProducer
	assigned int // partitions that OnAssigned has got
}

func (s *scriptPlayer) play(verb, argument string) string {
	seconds, _ := time.ParseDuration(argument + "s") // other arguments are no times
	switch verb {
	case "sleep":
		s.p.Sleep(seconds)
	case "consumer":
		s.in = s.p.GroupConsumer("g", "orders", simtest.ReadCommitted, func(cfg *simtest.GroupConfig) {
			cfg.Protocol, cfg.AutoCommit = s.protocol, argument == "auto"
			cfg.OnAssigned = func(parts []client.TopicPartition) { s.assigned += len(parts) }
			if argument != "latest" {
				simtest.Earliest(cfg)
			}
		})
	case "poll":
		records := s.in.Poll(seconds)
		return resultOf(s.in.Err(), len(records))
	case "poll-on":
		var records []simtest.Record
		for len(records) == 0 {
			s.p.Sleep(time.Second)
			records = s.in.Poll(time.Second)
		}
		return resultOf(s.in.Err(), len(records))
	case "owned":
		return fmt.Sprint(len(s.in.Assignment()), s.assigned)
	case "seek":
		return resultOf(s.in.SeekToCommitted().Err(), "ok")
	case "commit":
		return resultOf(s.in.Commit().Err(), "ok")
	case "close":
		s.in.Close()
	case "producer":
		s.out = s.p.TransactionalProducer("t")
		s.p.Sleep(5 * time.Second) // Java waits in initTransactions
	case "begin":
		s.out.Begin()
	case "send":
		s.out.Send("orders", "k", "v")
	case "commit-txn":
		return resultOf(s.out.Commit().Err(), "ok")
	case "abort-txn":
		abort := s.out.Abort()
		if !abort.OK() {
			return "failed"
		}
	case "close-producer":
		s.out.Close()
	}
	return "ok"
}

// resultOf returns the name of an error, or else a value. Java has no exception of its own for a fetch with CORRUPT_MESSAGE.
func resultOf(err error, value any) string {
	code, hasCode := errors.AsType[*kerr.Error](err)
	switch {
	case err == nil:
		return fmt.Sprint(value)
	case code == kerr.CorruptMessage:
		return "KafkaException"
	case hasCode:
		return code.Message
	}
	return err.Error()
}
