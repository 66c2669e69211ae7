package runtime

import _ "unsafe" // for go:linkname

// detStartup replaces the random seed of the process by a constant. It determines hash
// keys and the seeds of maps that are made during initialization.
func detStartup(seed *[32]byte) {
	for i := range seed {
		seed[i] = byte(i*37 + 11)
	}
}

// next returns the next random number of the bubble (splitmix64).
//
//go:nosplit
func (d *detState) next() uint64 {
	d.rng += 0x9e3779b97f4a7c15
	return detMix(d.rng)
}

//go:nosplit
func detMix(z uint64) uint64 {
	z = (z ^ z>>30) * 0xbf58476d1ce4e5b9
	z = (z ^ z>>27) * 0x94d049bb133111eb
	return z ^ z>>31
}

// detRand replaces rand for callers that need a random number. rand itself returns a
// constant in a bubble: the compiler calls it for the seed of each new map, and the
// number of maps can depend on the garbage collector.
//
//go:linkname detRand
//go:nosplit
func detRand() uint64 {
	if d := detOf(getg()); d != nil {
		return d.next()
	}
	return rand()
}

// detRange returns where a range over a map begins. It depends on the seed and on virtual time
// and takes no random number: packages such as testing range over a map only when a cache of
// theirs is empty, and that must not change the rest of the run.
func detRange() uint64 {
	if b := getg().bubble; b != nil && b.det.on {
		return detMix(b.det.mapSeed + uint64(b.now))
	}
	return rand()
}

//go:linkname maps_detSeed internal/runtime/maps.detSeed
func maps_detSeed() uint64 { return rand() }

// detCheaprand replaces cheaprand where the result is visible to the program. The
// scheduler and the heap profiler keep cheaprand, because they use it at times that
// differ between runs.
//
//go:nosplit
func detCheaprand() uint32 {
	if d := detOf(getg()); d != nil {
		return uint32(d.next())
	}
	return cheaprand()
}

//go:nosplit
func detCheaprandn(n uint32) uint32 {
	return uint32((uint64(detCheaprand()) * uint64(n)) >> 32)
}

// detBytes fills p with random bytes of the bubble. Package variables of a process for one run
// get bytes that are the same in every process. detBytes returns false if the caller needs real random
// numbers.
//
//go:linkname detBytes
func detBytes(p []byte) bool {
	d := detOf(getg())
	if d == nil && !detOneRun() {
		return false
	}
	for len(p) > 0 {
		var x uint64
		if d != nil {
			x = d.next()
		} else {
			x = detMix(detEarly.Add(1))
		}
		for i := 0; i < 8 && len(p) > 0; i++ {
			p[0] = byte(x >> (8 * i))
			p = p[1:]
		}
	}
	return true
}
