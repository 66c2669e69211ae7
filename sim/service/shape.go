package service

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"trial/clock"
	"trial/faults"
	"trial/internal/text/phrase"
)

// These events give a whole run other numbers of brokers, partitions and replicas, from its start. They stand among the faults, so that replay
// lines and kept failures have them, and shrinking tells whether they matter.
const (
	StartWith  faults.Action = "start-with"  // each topic has so many partitions, the cluster so many brokers, or the input 0 records
	StartAlone faults.Action = "start-alone" // the service that is its target has one replica
)

// noRecords is the detail of an event StartWith with which the first round sends the first records.
const noRecords = "0 records"

// StartsEmpty reports whether a round has that event, so that no partition has a committed offset when its faults begin.
func (r Round) StartsEmpty() bool {
	return slices.ContainsFunc(r, func(f faults.Fault) bool { return f.Action == StartWith && f.Detail == noRecords })
}

// MostPartitions limits the partitions of a topic, and MostBrokers the brokers of a cluster.
const MostPartitions, MostBrokers = 1000, 9

// IsShape reports whether an entry of a round is one of these events.
func IsShape(f faults.Fault) bool { return f.Action == StartWith || f.Action == StartAlone }

// Shape returns these events of a schedule.
func (s Schedule) Shape() Round {
	return slices.DeleteFunc(slices.Concat(s...), func(f faults.Fault) bool { return !IsShape(f) })
}

// WithoutShape returns the other entries of a round.
func (r Round) WithoutShape() Round { return slices.DeleteFunc(slices.Clone(r), IsShape) }

// PartitionsOf returns the partitions of an event StartWith, or 0.
func PartitionsOf(f faults.Fault) int { return numberOf(f, "partition") }

// BrokersOf returns the brokers of an event StartWith, or 0.
func BrokersOf(f faults.Fault) int { return numberOf(f, "broker") }

func numberOf(f faults.Fault, unit string) int {
	number, word, _ := strings.Cut(f.Detail, " ")
	if f.Action != StartWith || strings.TrimSuffix(word, "s") != unit {
		return 0
	}
	n, _ := strconv.Atoi(number)
	return n
}

func parseShape(line string, words []string) (faults.Fault, error) {
	at, err := clock.Parse(words[0])
	f := faults.Fault{At: clock.Instant(at), Action: faults.Action(words[1])}
	hasTime := err == nil && at >= 0
	if f.Action == StartAlone {
		if !hasTime || len(words) != 3 {
			return f, fmt.Errorf("fault %q: write it as in: 0s %s app", line, StartAlone)
		}
		f.Left = []faults.Target{{Node: words[2]}}
		return f, nil
	}
	f.Detail = strings.Join(words[2:], " ")
	partitions, brokers := PartitionsOf(f), BrokersOf(f)
	if !hasTime || max(partitions, brokers) < 1 && f.Detail != noRecords || partitions > MostPartitions || brokers > MostBrokers {
		return f, fmt.Errorf("fault %q: write it with 1 to %d partitions, 1 to %d brokers or %s, as in: 0s %s 12 partitions", line, MostPartitions, MostBrokers, noRecords, StartWith)
	}
	return f, nil
}

// mayShape reports whether the user has left a number open.
func (l *lister) mayShape(f faults.Fault) bool {
	if f.Action == StartAlone {
		return slices.Contains(l.OpenReplicas, l.of.Name) && l.of.SharesGroups
	}
	return f.Detail == noRecords || l.OpenPartitions && !slices.ContainsFunc(l.Services, Service.readsWithoutGroup)
}

// readsWithoutGroup reports whether the service may be meant for fixed partitions.
func (s Service) readsWithoutGroup() bool { return len(s.Reads) > 0 && len(s.Groups) == 0 }

// shapes has what neither the usual nor the wide cluster shows. One replica has all partitions in each connection, request and poll.
// With few partitions, a replica has nothing to do, and later takes over.
func (l *lister) shapes() {
	if len(l.of.Requests) == 0 {
		return
	}
	with := func(n int) string { return fmt.Sprintf("0s %s %s; ", StartWith, phrase.Count(n, "partition")) }
	short, first := rankIf(!l.OnlyCompares), l.of.Machines[0]
	var names []string
	crowded := ""
	if l.mayShape(faults.Fault{Action: StartAlone}) {
		names, crowded = []string{"one replica"}, fmt.Sprintf("0s %s %s; ", StartAlone, l.of.Name)
	}
	if l.mayShape(faults.Fault{Action: StartWith}) {
		names, crowded = append(names, "many partitions"), crowded+with(12)
	}
	if name := strings.Join(names, " with "); name != "" {
		l.require(short, PeerFails, name+", and connections break", "%s%s", crowded, l.breaksInFlight(first))
		l.require(rare, PeerFails, name+", and a broker is killed", "%s0s kill %s for 12s", crowded, l.brokers()[l.Brokers-1])
		l.require(rare, Load, name+", and a kill during a backlog", "%s0s pause %[2]s for 4s; 1s burst for 0.2s; 4.05s kill %[2]s for 1s", crowded, first)
	}
	if len(l.of.Groups) == 0 {
		return
	}
	restarts := "0s stop {A} for 4s"
	if len(l.of.Machines) > 1 {
		restarts += "; 8s stop {B} for 1s"
	}
	l.require(short, Sequences, "a single partition, and each replica restarts", "%s%s", with(1), restarts)
	l.require(rare, Load, "a single partition, and a kill during a burst", "%s0s burst for 0.2s; 0.15s kill {all} for 1s", with(1))
	l.require(rare, Operations, "more replicas than partitions, and one is killed", "%s0s add-replica %s; 10s kill {B} for 1s", with(len(l.of.Machines)), l.of.Name)
}

// breaksInFlight resets the connections of a machine twice, while slow links keep several requests in flight and more records follow.
func (l *lister) breaksInFlight(machine string) string {
	text := "0s slow %[1]s | rest by 0.05s for 5s; 0.5s burst for 0.1s; 0.8s reset %[1]s | rest; 3s clog rest > %[1]s for 2s; 4.9s reset %[1]s | rest"
	if l.of.has(faults.SendRequest) {
		text = "0s hold produce from %[1]s for 2s; 1.9s reset %[1]s | rest; " +
			"4s slow %[1]s | rest by 0.05s for 3s; 4.5s burst for 0.1s; 4.6s reset %[1]s | rest after send"
	}
	if !slices.Contains(l.Events, Burst) {
		text = strings.Join(slices.DeleteFunc(strings.Split(text, "; "), func(f string) bool { return strings.Contains(f, string(Burst)) }), "; ")
	}
	return fmt.Sprintf(text, machine)
}
