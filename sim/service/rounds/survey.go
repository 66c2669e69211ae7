package rounds

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/wiretap"
	"trial/engine/kafka/ondemand"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/service"
)

// Survey returns what the machines of a service have asked of the brokers so far.
func Survey(tap *wiretap.Tap, name string, machines []string) service.Service {
	s := service.Service{Name: name, Machines: machines}
	for _, machine := range machines {
		u := tap.UseOf(machine)
		s.Reads, s.Writes, s.Groups = xslices.Union(s.Reads, u.Reads), xslices.Union(s.Writes, u.Writes), xslices.Union(s.Groups, u.Groups)
		s.Steps = xslices.Union(s.Steps, xslices.Map(u.Steps, func(step wiretap.Step) faults.RequestKind { return faults.RequestKind(step) }))
		s.Coordinator, s.Leaders = cmp.Or(s.Coordinator, hostOf(u.Coordinator)), xslices.Union(s.Leaders, xslices.Map(u.Leaders, hostOf))
		s.Transactional, s.Library = s.Transactional || u.Transactional, cmp.Or(s.Library, u.Library)
		s.ListsOffsets = s.ListsOffsets || u.ListsOffsets
		s.Discovers = s.Discovers || u.Discovers
		s.InitsEarly = s.InitsEarly || initsEarly(tap, machine)
		s.TxnCoordinator = cmp.Or(s.TxnCoordinator, hostOf(u.TxnCoordinator))
		s.WeakAcks = xslices.Union(s.WeakAcks, u.WeakAcks)
		s.SessionMs = max(s.SessionMs, u.Session.Milliseconds())
		s.PollMs = max(s.PollMs, u.Rebalance.Milliseconds())
		s.TransactionMs = max(s.TransactionMs, u.Transaction.Milliseconds())
	}
	s.SharesGroups = len(s.Groups) > 0 && !slices.ContainsFunc(machines, func(machine string) bool { return len(tap.UseOf(machine).Groups) < len(s.Groups) })
	for _, class := range plan.HoldClasses {
		if SentRequests(tap, machines, class.Name) > 0 {
			s.Requests = append(s.Requests, class.Name)
			s.Immune = append(s.Immune, immunities(tap, machines, class)...)
		}
	}
	slices.Sort(s.Requests)
	if len(s.Writes) > 0 {
		s.DeliveryMs = service.DeliveryTimeout(s.Library).Ms()
	}
	return s
}

// immunities returns the retriable errors that the requests of some machines cannot get.
func immunities(tap *wiretap.Tap, machines []string, class plan.HoldClass) (list []service.KafkaError) {
	samples := xslices.Map(machines, func(machine string) kmsg.Request { return tap.UseOf(machine).Samples[kmsg.Key(class.Key)] })
	samples = xslices.Filter(samples, func(req kmsg.Request) bool { return req != nil })
	for _, name := range plan.Errors(class.Name, plan.Retriable) {
		canGet := func(req kmsg.Request) bool { return ondemand.CanGet(req, ondemand.ErrorCode(name)) }
		if len(samples) > 0 && !slices.ContainsFunc(samples, canGet) {
			list = append(list, service.KafkaError{Class: class.Name, Name: name})
		}
	}
	return list
}

func hostOf(address string) string {
	host, _, _ := strings.Cut(address, ":")
	return host
}

// SentRequests returns how many requests of a class some machines have sent to brokers.
func SentRequests(tap *wiretap.Tap, machines []string, class string) (n int) {
	known := xslices.Find(plan.HoldClasses, func(c *plan.HoldClass) bool { return c.Name == class })
	if known == nil {
		return 0
	}
	for _, machine := range machines {
		n += tap.UseOf(machine).Requests[kmsg.Key(known.Key)]
	}
	return n
}

// Calls returns the calls of some machines to others than brokers. peerOf returns the name under which a node counts.
func Calls(stage *run.Stage, machines []string, peerOf func(node string) string) (list []run.Calls) {
	for _, machine := range machines {
		for _, c := range run.CallsOf(stage, machine) {
			if peer := peerOf(c.Peer); !slices.Contains(machines, peer) {
				xslices.FindOrAdd(&list, run.Calls{Peer: peer}, func(x *run.Calls) bool { return x.Peer == peer }).Count += c.Count
			}
		}
	}
	return list
}

func initsEarly(tap *wiretap.Tap, machine string) bool {
	at, has := tap.UseOf(machine).Latest[kmsg.InitProducerID]
	return has && !slices.ContainsFunc(tap.AckedBatches(), func(b *wiretap.Batch) bool { return b.Machine == machine && b.Sent < at+time.Second })
}
