package cluster_test

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"trial/cmd/simrun/sizing"
)

func usualMachine() sizing.Machine {
	return sizing.Machine{Disk: 4e12, DiskSpeed: 250e6, MaxDisks: 12, Link: 1.25e9, Cores: 16}
}

// loadOf returns the default load with a rate and a retention of one hour.
func loadOf(write float64) sizing.Load {
	l := sizing.DefaultLoad()
	l.Write, l.Retention.Ms = write, 3600_000
	return l
}

func sizeOf(t *testing.T, l sizing.Load, m sizing.Machine) *sizing.Size {
	t.Helper()
	s, err := sizing.Of(l, m)
	if err != nil {
		t.Fatal(err)
	}
	return &s
}

func usedOf(s *sizing.Size, name string) float64 {
	return s.Needs[slices.IndexFunc(s.Needs, func(n sizing.Need) bool { return n.Name == name })].Used
}

func divideUp(a, b int) int { return (a + b - 1) / b }

func near(a, b float64) bool { return math.Abs(a-b) <= b/1000 }

func TestTheLimitIsNamed(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*sizing.Load, *sizing.Machine)
		want   string // brokers, partitions, disks, limit
	}{
		"small":           {func(*sizing.Load, *sizing.Machine) {}, "3 3 1 replicas"},
		"long retention":  {func(l *sizing.Load, _ *sizing.Machine) { l.Retention.Ms = 30 * 86400_000 }, "21 84 12 disk space"},
		"slow links":      {func(_ *sizing.Load, m *sizing.Machine) { m.Link = 125e6 }, "5 10 1 network out"},
		"many readers":    {func(l *sizing.Load, _ *sizing.Machine) { l.Groups = 40 }, "6 24 1 network out"},
		"tiny batches":    {func(l *sizing.Load, _ *sizing.Machine) { l.Batch, l.Record = 100, 100 }, "41 574 1 processor"},
		"slow consumers":  {func(l *sizing.Load, _ *sizing.Machine) { l.Consumer = 1e6 }, "3 150 1 replicas"},
		"slower ones":     {func(l *sizing.Load, _ *sizing.Machine) { l.Consumer = 1e4 }, "12 15000 2 replicas per broker"},
		"slow partitions": {func(l *sizing.Load, _ *sizing.Machine) { l.Producer = 10e6 }, "3 12 1 replicas"},
		"a high peak":     {func(l *sizing.Load, _ *sizing.Machine) { l.Peak, l.PeakFor = 1500e6, 60 }, "6 30 5 network out"},
		"one replica":     {func(l *sizing.Load, _ *sizing.Machine) { l.Replicas = 1 }, "1 3 1 replicas"},
	} {
		l, m := loadOf(100e6), usualMachine()
		c.change(&l, &m)
		s := sizeOf(t, l, m)
		if got := fmt.Sprint(s.Brokers, s.Partitions, s.Disks, " ", s.Limit); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
		for i := range s.Needs {
			if n := &s.Needs[i]; n.Share() > n.Most*1.000001 {
				t.Errorf("%s: %s is used to %.0f %%", name, n.Name, 100*n.Share())
			}
		}
		if most := float64(divideUp(s.Partitions, s.Consumers)) / float64(s.Partitions); most*max(1.5*l.Write, l.Peak) > l.Consumer*1.000001 {
			t.Errorf("%s: with %d partitions one of %d consumers is too slow", name, s.Partitions, s.Consumers)
		}
	}
}

// A replica is on one disk, and has one segment more than its retention.
func TestReplicasFitOnDisks(t *testing.T) {
	for _, hours := range []float64{1, 24, 7 * 24, 20 * 24} {
		for _, write := range []float64{5e6, 200e6, 1e9} {
			for _, consumer := range []float64{100e6, 100e3} {
				l := loadOf(write)
				l.Retention.Ms, l.Consumer = hours*3600_000, consumer
				s := sizeOf(t, l, usualMachine())
				onDisk := divideUp(s.Partitions*3/s.Brokers, s.Disks)
				if used := float64(onDisk) * (write*hours*3600/float64(s.Partitions) + 1<<30); used > 0.8001*4e12 {
					t.Errorf("%v B/s, %v hours: %d partitions on %d brokers with %d disks: %.2g bytes on a disk", write, hours, s.Partitions, s.Brokers, s.Disks, used)
				}
			}
		}
	}
}

func TestSegmentsAndPeaksNeedSpace(t *testing.T) {
	l, m := loadOf(20e6), usualMachine()
	l.Consumer, m.Disk = 100e3, 100e9
	if s := sizeOf(t, l, m); s.Partitions != 300 || s.Disks != 6 || !near(s.ReplicaBytes(), 20e6*3960/300+1<<30) {
		t.Errorf("%d partitions, %d disks, replicas of %v", s.Partitions, s.Disks, s.ReplicaBytes())
	}
	l.Retention.SegmentBytes = 1 << 20
	if s := sizeOf(t, l, m); s.Disks != 1 {
		t.Errorf("small segments: %d disks", s.Disks)
	}
	l.Peak, l.PeakFor = 30e6, 600
	if s := sizeOf(t, l, m); !near(s.ReplicaBytes(), (20e6*3960+10e6*600)/float64(s.Partitions)+1<<20) {
		t.Errorf("a peak: %d replicas of %v", s.Partitions, s.ReplicaBytes())
	}
}

// Kafka moves the leaders of a broker that is down, and not its replicas.
func TestABrokerThatIsDownMovesOnlyLeaders(t *testing.T) {
	l := loadOf(20e6)
	l.Consumer, l.Groups = 100e3, 2
	s := sizeOf(t, l, usualMachine())
	// Each of the other two leads half, and sends it to one follower and two groups.
	if !near(usedOf(s, "disk writes"), 20e6) || !near(usedOf(s, "network in"), 20e6) || usedOf(s, "replicas") != 300 || !near(usedOf(s, "network out"), 30e6) {
		t.Errorf("%+v", s.Needs)
	}
}

func TestProcessorTimeGrowsWithGroupsAndReplicas(t *testing.T) {
	total := func(groups, replicas int) float64 {
		l := loadOf(10e6)
		l.Groups, l.Replicas = groups, replicas
		s := sizeOf(t, l, usualMachine())
		return usedOf(s, "processor") * float64(s.Brokers)
	}
	if total(40, 3) < 5*total(0, 3) || total(1, 5) < 3*total(1, 1) {
		t.Error(total(40, 3), total(0, 3), total(1, 5), total(1, 1))
	}
}

func TestNonsenseNamesItsFlag(t *testing.T) {
	for want, change := range map[string]func(*sizing.Load){
		"--peak: 1 MB/s is below": func(l *sizing.Load) { l.Peak = 1e6 },
		"--consumer: at this":     func(l *sizing.Load) { l.Consumer = 1e-300 },
		"--producer: at this":     func(l *sizing.Load) { l.Producer = 1e-300 },
		"--record: must be at le": func(l *sizing.Load) { l.Record = 0.5 },
		"--record: must be at mo": func(l *sizing.Load) { l.Record = 1e12 },
		"--write: must be at mo":  func(l *sizing.Load) { l.Write = 1e300 },
		"--replicas: must be at":  func(l *sizing.Load) { l.Replicas = math.MaxInt },
		"--segment: must be at":   func(l *sizing.Load) { l.Retention.SegmentBytes = 1000 },
		"more than 1000 brokers":  func(l *sizing.Load) { l.Groups = math.MaxInt },
	} {
		l := loadOf(10e6)
		change(&l)
		if _, err := sizing.Of(l, usualMachine()); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%v, want %s", err, want)
		}
	}
}

func TestAssumptionsFollowTheLoad(t *testing.T) {
	l := loadOf(1e6)
	usual := fmt.Sprint(l.Assumptions())
	l.Record, l.Consumer, l.Retention.SegmentBytes = 2e6, 1e6, 1<<20
	for _, want := range []string{"max.message.bytes", "max.poll.records", "segment.bytes=1048576"} {
		if !strings.Contains(fmt.Sprint(l.Assumptions()), want) || strings.Contains(usual, want) {
			t.Errorf("%s: %v", want, l.Assumptions())
		}
	}
}

func TestMovedKeys(t *testing.T) {
	for _, c := range []struct{ n, more int }{{1, 2}, {3, 4}, {12, 24}, {6, 9}} {
		moved, all := 0, c.n*c.more
		for h := range all {
			if h%c.n != h%c.more {
				moved++
			}
		}
		if got, want := sizing.Moved(c.n, c.more), float64(moved)/float64(all); got < want-1e-9 || got > want+1e-9 {
			t.Errorf("%d to %d: %v, want %v", c.n, c.more, got, want)
		}
	}
}
