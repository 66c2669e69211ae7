package faults

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
)

// Services is an optional interface of a World with client machines that run services of the user.
type Services interface {
	// Services returns the names of these machines, also of those that are down.
	Services() []string
}

// Instance returns a target like "service K", but for the machine or client with a name. Its text is that name. Unlike a plain name, it is
// valid before the machine exists.
func Instance(name string) Target { return Target{Node: Service, Of: name} }

// InstanceName returns the name of a target from Instance.
func (t Target) InstanceName() (name string, ok bool) {
	return t.Of, t.Node == Service && t.Of != "" && !isServiceNumber(t.Of)
}

// service returns the machine that the target "service K" means: the K-th one in the order of their
// names, counted from 1. If there are fewer than K, the count starts again at the first one. So a
// schedule is valid for any number of services.
func (in *Injector) service(k string) (string, bool) {
	w, ok := in.world.(Services)
	if !ok {
		return "", false
	}
	if !isServiceNumber(k) {
		return k, slices.Contains(w.Services(), k) || slices.Contains(in.world.Clients(), k)
	}
	names := slices.SortedFunc(slices.Values(w.Services()), compareNames)
	if len(names) == 0 {
		return "", false
	}
	n, _ := strconv.Atoi(k) // see isServiceNumber
	return names[(n-1)%len(names)], true
}

// compareNames orders payments-2 before payments-10.
func compareNames(a, b string) int {
	baseA, a := splitNumber(a)
	baseB, b := splitNumber(b)
	return cmp.Or(strings.Compare(baseA, baseB), cmp.Compare(len(a), len(b)), strings.Compare(a, b))
}

// splitNumber splits the number from the end of a name.
func splitNumber(name string) (base, number string) {
	base = strings.TrimRight(name, "0123456789")
	return base, name[len(base):]
}

// isServiceNumber reports whether a word can be the K of "service K".
func isServiceNumber(word string) bool {
	n, err := strconv.ParseUint(word, 10, 16)
	return err == nil && n > 0
}
