package quota

import (
	"math"
	"net/netip"
)

// Addresses limits the rate of new connections by their IP address (ConnectionQuotas).
type Addresses struct {
	windows Windows
	limits  map[string]Limit // the empty address is the default
	sensors sensors[string]
}

// NewAddresses returns an Addresses without quotas.
func NewAddresses(w Windows) *Addresses { return &Addresses{windows: w} }

// Set replaces all quotas. They are connections per second by address; the quota of the empty address
// is the default.
func (a *Addresses) Set(quotas map[string]Limit) {
	a.limits = map[string]Limit{}
	for host, limit := range quotas { // unordered: they go into a map
		a.limits[canonical(host)] = limit
	}
}

// Connect records a new connection at the time now. If the address has too many, it returns for how long
// it must wait, and the connection does not count. Both times are in ms.
func (a *Addresses) Connect(host string, now int64) int64 {
	if len(a.limits) == 0 {
		return 0
	}
	host = canonical(host)
	limit, ok := a.limits[host]
	if !ok {
		limit, ok = a.limits[""]
	}
	if !ok || limit == math.MaxInt32 {
		return 0
	}
	r := &a.sensors.get(host, now).rate
	r.Record(a.windows, 1, now)
	wait := min(r.ThrottleTime(a.windows, limit, now), a.windows.ms())
	if wait > 0 {
		r.Record(a.windows, -1, now)
	}
	return wait
}

// canonical gives an address one spelling. Simulated hosts have names, which stay as they are.
func canonical(host string) string {
	if host == "localhost" {
		return "127.0.0.1"
	}
	if addr, err := netip.ParseAddr(host); err == nil {
		return addr.Unmap().String()
	}
	return host
}
