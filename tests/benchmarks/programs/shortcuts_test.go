package programs

import (
	"testing"

	"trial/tests/internal/example"
)

// eachSystem runs a benchmark for each system, after a run that has filled Trial's cache.
func eachSystem(b *testing.B, benchmark func(b *testing.B, dir string)) {
	for _, x := range example.Systems {
		b.Run(x.Name, func(b *testing.B) {
			dir := x.Build(b)
			measure(b, dir, "--faults none")
			benchmark(b, dir)
		})
	}
}

// BenchmarkDefaultTrial reports the CPU seconds of a default trial, and the part of them that its programs take.
func BenchmarkDefaultTrial(b *testing.B) {
	eachSystem(b, func(b *testing.B, dir string) {
		var ofAll, ofPrograms float64
		for b.Loop() {
			_, all, programs := measure(b, dir, "")
			ofAll, ofPrograms = ofAll+all, ofPrograms+programs
		}
		b.ReportMetric(ofAll/float64(b.N), "cpu-s/op")
		b.ReportMetric(ofPrograms/float64(b.N), "programs-cpu-s/op")
	})
}

// BenchmarkBranch reports the CPU seconds of the quick list with branches, and with cold runs.
func BenchmarkBranch(b *testing.B) {
	eachSystem(b, func(b *testing.B, dir string) {
		var ofBranches, ofCold float64
		for b.Loop() {
			_, branches, _ := measure(b, dir, "--situations quick")
			_, cold, _ := measure(b, dir, "--situations quick --cold")
			ofBranches, ofCold = ofBranches+branches, ofCold+cold
		}
		b.ReportMetric(ofBranches/float64(b.N), "cpu-s/op")
		b.ReportMetric(ofCold/float64(b.N), "cold-cpu-s/op")
	})
}

// BenchmarkIdle reports the virtual seconds that a CPU second gives while no record is sent. A round with a short silence
// measures the cost of all else.
func BenchmarkIdle(b *testing.B) {
	eachSystem(b, func(b *testing.B, dir string) {
		var virtual, cpu float64
		for b.Loop() {
			short, shortSeconds, _ := measure(b, dir, "--faults 'brief: 1s silence for 1s'")
			long, longSeconds, _ := measure(b, dir, "--faults 'brief: 1s silence for 30m'")
			virtual += float64(long.Runs[0].VirtualMs-short.Runs[0].VirtualMs) / 1000
			cpu += longSeconds - shortSeconds
		}
		b.ReportMetric(virtual/cpu, "virtual-s/cpu-s")
	})
}
