package clientlink

import "time"

// A failed service starts again after firstBackOff. The time doubles with each failure, until the service has run for
// backOffReset. These times are a tenth of the kubelet's.
const (
	firstBackOff = time.Second
	maxBackOff   = 30 * time.Second
	backOffReset = time.Minute
	kubeletScale = 10
)

// StopGrace is how long a service may continue after a clean stop (terminationGracePeriodSeconds of Kubernetes).
const StopGrace = 30 * time.Second

// BackOff spaces the restarts of one machine of a service.
type BackOff struct {
	// OfKubelet selects the times of the kubelet, which does not delay the first restart.
	OfKubelet bool
	wait      time.Duration // after the latest failure
}

// Reset forgets the failures.
func (b *BackOff) Reset() { b.wait = 0 }

// Failed returns the time until the next start, for a process that has failed after it ran for some time.
func (b *BackOff) Failed(ran time.Duration) time.Duration {
	scale := time.Duration(1)
	if b.OfKubelet {
		scale = kubeletScale
	}
	if ran >= scale*backOffReset || b.wait == 0 {
		b.wait = firstBackOff
	} else {
		b.wait = min(max(2*b.wait, scale*firstBackOff), scale*maxBackOff)
	}
	return b.wait
}
