package explore

import (
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
)

// Feature is a rare event, or a rare pair of events, that a run reached.
type Feature struct {
	ID   uint64 // equal in all runs
	At   clock.Instant
	Node engine.NodeID // where it occurred first
}

// sort is the kind of a feature.
type sort uint8

const (
	count       sort = iota + 1 // an event, with the power of two that its count has reached
	pair                        // an event shortly after another one on the same node
	onPartition                 // an event shortly after another one on the same partition, on different nodes
	during                      // an event on a node that a fault affects
	request                     // a request that a node receives while a fault affects it or the sender
)

// key identifies a feature within a run: its sort and up to three numbers.
type key uint64

func keyOf(s sort, a, b, c uint16) key {
	return key(s)<<48 | key(a)<<32 | key(b)<<16 | key(c)
}

func (k key) parts() (s sort, a, b, c uint16) {
	return sort(k >> 48), uint16(k >> 32), uint16(k >> 16), uint16(k)
}

// Bits of the third number of a request.
const (
	fromClient = 1 << iota
	toController
	atSender // the fault affects the sender
)

// hash returns the id of a feature. It depends on names alone, because their numbers differ between runs.
func (o *Observer) hash(k key) uint64 {
	s, a, b, c := k.parts()
	h := uint64(s)*0x9e3779b97f4a7c15 + uint64(c)
	if s == request {
		h = mix(h, uint64(a))
	} else {
		h = mix(h, o.events[a].hash)
	}
	if s != count {
		h = mix(h, o.events[b].hash)
	}
	return h
}

// mix is the finalizer of splitmix64 for two numbers.
func mix(a, b uint64) uint64 {
	x := a*0xbf58476d1ce4e5b9 + b
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// fnv hashes a name.
func fnv(s string) uint64 {
	h := uint64(14695981039346656037)
	for i := 0; i < len(s); i++ {
		h = (h ^ uint64(s[i])) * 1099511628211
	}
	return h
}

// describe returns the readable name of a feature.
func (o *Observer) describe(k key) string {
	s, a, b, c := k.parts()
	switch s {
	case count:
		name := o.events[a].name
		if c > 0 {
			name += ", " + strconv.Itoa(1<<c) + " times"
		}
		return name
	case pair:
		return o.events[a].name + ", then " + o.events[b].name
	case onPartition:
		return o.events[a].name + ", then " + o.events[b].name + " on another node"
	case during:
		return o.events[a].name + " during " + o.events[b].name
	}
	name := kmsg.NameForKey(int16(a)) + " request"
	if c&fromClient != 0 {
		name += " of a client"
	}
	if c&toController != 0 {
		name += " at the active controller"
	}
	name += " during " + o.events[b].name
	if c&atSender != 0 {
		name += " of the sender"
	}
	return name
}
