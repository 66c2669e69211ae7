//go:build !unix

package hunt

// CPUSeconds returns the sum of the durations of all runs, each of which uses one processor.
func (h *Hunt) CPUSeconds() float64 { return h.wall.Seconds() }
