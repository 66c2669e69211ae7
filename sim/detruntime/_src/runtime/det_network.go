package runtime

import _ "unsafe" // for go:linkname

// detUseNetwork gives the caller's deterministic bubble a simulated network. The packages net and net/http
// declare the methods that they need of it.
//
//go:linkname detUseNetwork
func detUseNetwork(network any) { getg().bubble.det.network = network }

// detNetwork returns the network of the caller's bubble, or nil.
//
//go:linkname detNetwork
func detNetwork() any {
	if d := detOf(getg()); d != nil {
		return d.network
	}
	return nil
}
