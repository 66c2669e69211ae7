//go:build linux && (amd64 || arm64)

package runner

import (
	"testing"
	"time"

	"trial/sim/program/supervisor"
	"trial/sim/service"
	"trial/sim/service/search"
)

// The parts of the time of a trial.
const (
	inStarts  = "starts"  // a program is younger than startTakes
	inRecords = "records" // a record, an offset or a group has moved within recordTakes
	inLoops   = "loops"   // a machine has made more than loopCalls calls in this virtual second without that
	inWaits   = "waits"
	inRuns    = "runs" // the copies for a branch, and the checks at the end of a run

	startTakes, recordTakes, loopCalls = 2 * time.Second, 50 * time.Millisecond, 1000
)

// profile divides the real time of a trial with one job. Each system call gets the time since the previous one.
type profile struct {
	parts  map[string]time.Duration
	last   time.Time
	run    *run
	second time.Duration
	calls  map[string]int // in that second, by machine
}

func (p *profile) add(r *run, e supervisor.Event) {
	now, part := time.Now(), p.partOf(r, e)
	p.parts[part] += now.Sub(p.last)
	p.last, p.run = now, r
}

func (p *profile) partOf(r *run, e supervisor.Event) string {
	if second := e.At.Truncate(time.Second); second != p.second {
		p.second = second
		clear(p.calls)
	}
	moved := r.w.Witness.Tap.LastMove()
	switch m := r.w.Machine(e.Machine); {
	case r != p.run || r.a.Branch && e.At < time.Duration(r.trial.warm.point.Load())+time.Second/10:
		return inRuns
	case m != nil && e.At < m.StartedAt()+startTakes:
		return inStarts
	case e.At < moved+recordTakes:
		return inRecords
	}
	p.calls[e.Machine]++
	if p.calls[e.Machine] > loopCalls {
		return inLoops
	}
	return inWaits
}

// BenchmarkDefaultTrial reports the CPU seconds of a default trial, and divides them as its real time divides.
func BenchmarkDefaultTrial(b *testing.B) {
	for _, x := range examples {
		b.Run(x.name, func(b *testing.B) {
			p := profile{parts: map[string]time.Duration{}, calls: map[string]int{}}
			var cpu time.Duration
			for b.Loop() {
				t := x.trial(b, Options{PreferSituations: true})
				t.trace, p.last = p.add, time.Now()
				s := t.newExecutor(b.Context())
				addCPU(&cpu, func() {
					s.play()
					t.warm.release()
				})
				if last := runOf(s.last()); last.Failed() {
					b.Fatalf("%v, %+v", last.Err, last.Failure)
				}
			}
			var sum time.Duration
			for _, d := range p.parts {
				sum += d
			}
			seconds := cpu.Seconds() / float64(b.N)
			b.ReportMetric(seconds, "cpu-s/op")
			for _, part := range []string{inStarts, inRecords, inWaits, inLoops, inRuns} {
				b.ReportMetric(seconds*p.parts[part].Seconds()/sum.Seconds(), part+"-cpu-s/op")
			}
		})
	}
}

// BenchmarkIdle reports the virtual seconds that a CPU second gives while no record is sent. A round with a short silence
// measures the cost of all else.
func BenchmarkIdle(b *testing.B) {
	for _, x := range examples {
		b.Run(x.name, func(b *testing.B) {
			t := x.warmTrial(b)
			var cpu, virtual [2]time.Duration
			for b.Loop() {
				for i, text := range []string{"1s silence for 1s", "1s silence for 30m"} {
					schedule, err := service.ParseSchedule(text, t.spec.CheckFault)
					var o outcome
					addCPU(&cpu[i], func() {
						o = t.execute(b.Context(), attempt{Attempt: search.Attempt{Seed: 1, Schedule: schedule, Length: search.BriefRounds, Branch: true}})
					})
					if err != nil || o.Failed() {
						b.Fatalf("%v, %v, %+v", err, o.Err, o.Failure)
					}
					virtual[i] += o.Virtual
				}
			}
			b.ReportMetric((virtual[1]-virtual[0]).Seconds()/(cpu[1]-cpu[0]).Seconds(), "virtual-s/cpu-s")
		})
	}
}
