package service

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"trial/clock"
	"trial/internal/data/xslices"
)

// These rows make the statements and calls of a service fail at its databases and at the user's other services.

// mostKinds limits the kinds of a service's requests that get situations, and likelyKinds those with their own likely one.
// Further kinds still meet the faults of their whole peer.
const mostKinds, likelyKinds = 8, 3

// requests returns the kinds of statements and calls that faults may hit. Writes are the first, and peers take turns.
func (l *lister) requests() (list []Request) {
	for turn := range mostKinds {
		for _, p := range l.peers() {
			writes := func(r Request) bool { return r.Writes }
			if own := append(xslices.Filter(p.Requests, writes), slices.DeleteFunc(slices.Clone(p.Requests), writes)...); turn < len(own) {
				list = append(list, own[turn])
			}
		}
	}
	return list[:min(len(list), mostKinds)]
}

// refusal returns a fault without its time and its duration. It hits all replicas of the peer.
func (l *lister) refusal(r Request, e PeerError, once bool) string {
	class, servers := r.Class, []string{r.Peer}
	if e.After {
		class = CallAnswer
	} else if once {
		class = "one-" + class
	}
	if r.Text != "" && r.Peer != l.Endpoint {
		class += " " + strconv.Quote(r.Text)
	}
	if v := xslices.Find(l.Services, func(v *Service) bool { return v.Machines[0] == r.Peer }); v != nil {
		servers = v.Machines
	}
	return fmt.Sprintf("refuse %s at %s with %s", class, strings.Join(servers, ", "), e.Name)
}

// refusals returns an outage for each kind of statements and calls. Every correct service survives them.
func (l *lister) refusals() (list []outage) {
	for i, r := range l.requests() {
		list = append(list, outage{r.Peer + " refuses " + r.Text, "0s " + l.refusal(r, r.Errors[0], false), i < likelyKinds, killWhilePeerRefuses})
	}
	return list
}

// endings follow a refusal that lasts longer than the interval of automatic commits. It ends with them, because a request that
// succeeds may repair what a handler has left behind.
var endings = []struct{ name, faults string }{
	{", and then the replica is killed", " for 6.5s; 6.5s kill {A} for 1s"},
	{", and then the replica is stopped", " for 9s; 6.5s stop {A} for 1s"},
	{", and then the partitions move", " for 12s; 6.5s stop {B} for 1s"},
}

func (l *lister) requestsFail() {
	for _, o := range l.refusals() {
		for i, end := range endings {
			l.require(rankIf(o.main && i == 0).at(o.withKill), Pairs, o.name+end.name, "%s%s", o.fault, end.faults)
		}
	}
	all := l.requests()
	l.failOnce(likely, "each kind of statement or call fails once", all, func(r Request) PeerError { return r.Errors[0] })
	for _, r := range all {
		for _, e := range r.Errors { // addAs keeps one row of a name
			fitting := xslices.Filter(all, func(x Request) bool { return x.Peer == r.Peer && slices.Contains(x.Errors, e) })
			l.failOnce(rare, fmt.Sprintf("%s refuses each kind of %s once with %s", r.Peer, r.Class, e.Name), fitting, func(Request) PeerError { return e })
		}
		if l.of.mayWait() {
			each := Request{Class: r.Class, Peer: r.Peer}
			l.require(rare, Refusals, fmt.Sprintf("%s refuses %ss for a minute", r.Peer, r.Class), "0s %s for 70s", l.refusal(each, r.Errors[0], false))
		}
	}
}

// failOnce adds a row in which some kinds of requests fail one after the other. The retry of each one succeeds.
func (l *lister) failOnce(r rank, name string, kinds []Request, errorOf func(Request) PeerError) {
	const gap = 1200 * clock.Millisecond
	required := true
	var each []string
	for i, kind := range kinds {
		e := errorOf(kind)
		d := l.of.requestWait()
		if e.After || kind.Peer == l.Endpoint { // these faults refuse more than one request
			d = 3 * clock.Second
		}
		each, required = append(each, fmt.Sprintf("%v %s for %v", gap*clock.Duration(i), l.refusal(kind, e, true), d)), required && !e.Advisory
	}
	l.refusalRow(r, required, name, each)
}
