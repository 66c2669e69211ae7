package bubble

import "trial/sim/internal/process"

// follow lets the bubble of the calling goroutine follow the seed, if the program has the patched
// runtime of sim/detruntime. It must be the first call in the bubble.
func follow(seed uint64, inOrder bool) {
	if inOrder {
		process.FollowInOrder(seed)
	} else {
		process.Follow(seed)
	}
}

// replay says how to get a failed run again.
func replay() string {
	if process.CanKill {
		return "simrun test reproduces this run from the same test and plan"
	}
	return "runs may differ under go test; under simrun test, the same test and plan always reproduce the same run"
}
