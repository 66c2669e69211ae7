package rounds

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"trial/clock"
	"trial/net/simnet"
	"trial/sim/service"
	"trial/sim/service/known"
)

const (
	// usualMetadataAge is the default of all common clients but sarama.
	usualMetadataAge = 5 * time.Minute
	// lastLooks is a time before the end of a fault in which each run calls Lasts.
	lastLooks = 5 * time.Second
)

// expected returns how long a client stands still that reacts to its timeouts.
func (o *Outage) expected() time.Duration {
	limit := o.Witness.Tap.Timeout() + unannounced + o.Witness.Pace.Slack()
	if slices.ContainsFunc(o.Injector.Injections, func(in *Injection) bool {
		return in.Action == service.AddPartitions || in.Action == service.AddTopics || in.Error == service.NoResponse
	}) {
		limit += PartitionsNoticed
	}
	return max(limit, o.Allowed)
}

// Limit returns how long the services may stand still after the failover. A client may leave an absent broker only when its metadata
// is old, or when Linux gives up its connection.
func (o *Outage) Limit() time.Duration {
	if !o.isBroker || o.endsSoon {
		return o.limitAtEnd()
	}
	rescue := PartitionsNoticed
	if service.MayTimeOut(o.fault.Fault) {
		rescue = max(rescue, time.Duration(simnet.LinuxUserTimeout).Round(time.Second))
	}
	return max(o.expected(), o.Witness.Tap.Timeout()+unannounced+rescue+o.Witness.Pace.Slack())
}

// limitAtEnd is the Limit of a standstill that lasts to the end of its fault. Without it, a service that never recovers would pass
// under a written fault of ten minutes.
func (o *Outage) limitAtEnd() time.Duration {
	if o.isBroker {
		return max(o.expected(), usualMetadataAge+o.Witness.Pace.Slack())
	}
	return o.expected()
}

// warnOfShortFault tells of a standstill that has outlasted the sessions and transactions, if its fault has ended before a verdict.
func (o *Outage) warnOfShortFault() {
	usual := unannounced
	for _, s := range o.Services() {
		usual = max(usual, unannounced+time.Duration(clock.Ms(max(s.SessionMs, s.TransactionMs))))
	}
	if o.hopeless || o.stood < max(usual+o.Witness.Pace.Slack(), o.Allowed) {
		return
	}
	o.Subject = strings.TrimSpace(o.While())
	o.Warning = fmt.Sprintf("processing stalled for %v until %s returned, although the cluster was available without it. "+
		"The clients' timeouts allow %v, so only a longer outage would be a failure", o.stood.Round(time.Second), o.node, o.limitAtEnd())
}

// warnOfLateRecovery tells of a standstill that has ended by itself, if it has lasted longer than expected after the failover.
func (o *Outage) warnOfLateRecovery(stood time.Duration) {
	if stood < o.expected() || stood < o.expected()+o.defaultRetries() { // the second call is costly
		return
	}
	o.Subject = strings.TrimSpace(o.While())
	o.Warning = fmt.Sprintf("processing stalled for %v while %s was down, although the cluster was available without it. The clients' timeouts "+
		"explain only %v", stood.Round(time.Second), o.node, o.expected()+o.defaultRetries())
}

// defaultRetries returns how long the services' libraries retry a request to a silent broker by default, which no request announces.
func (o *Outage) defaultRetries() time.Duration {
	for _, s := range o.Services() {
		if o.isBroker && slices.ContainsFunc(s.Machines, func(name string) bool { return known.UsesKafkaJS(o.Witness.Tap.UseOf(name)) }) {
			return known.KafkaJSRetries
		}
	}
	return 0
}
