package main

import (
	"flag"
	"fmt"
	"os"
	"runtime"
	"runtime/pprof"
	"syscall"

	"trial/internal/lessgc"
	"trial/sim/cluster"
)

func main() {
	n := flag.Int("n", 40, "")
	first := flag.Int("first", 1, "")
	sc := flag.String("s", "", "")
	mem := flag.Bool("mem", false, "")
	v := flag.Bool("v", false, "")
	flag.Parse()
	lessgc.Set()
	if *mem {
		runtime.MemProfileRate = 16384
	} else if os.Getenv("P") != "" {
		f, _ := os.Create("/tmp/cpu.prof")
		runtime.SetCPUProfileRate(250)
		pprof.StartCPUProfile(f)
	}
	var opt cluster.RunOptions
	if os.Getenv("FR") != "" {
		opt.OnFrame = onFrame
		defer dump()
	}
	var ev, virt int64
	var h uint64
	for s := *first; s < *first+*n; s++ {
		p, _ := cluster.Draw(uint64(s), cluster.Options{Scenario: *sc})
		t := cpu()
		r := cluster.Run(p, opt)
		if r.Failed() {
			fmt.Println(s, r.Sentence())
		}
		if *v {
			fmt.Println(s, r.Events, r.Virtual, r.Acked, r.Delivered, p.Linger, int((cpu()-t)*1000))
		}
		ev += r.Events
		virt += int64(r.Virtual)
		h = h*31 + r.Hash
	}
	pprof.StopCPUProfile()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	fmt.Printf("cpu %.2f events %d virt %d hash %x mallocs %d MB %d gc %d\n", cpu(), ev, virt/1e9, h, m.Mallocs, m.TotalAlloc>>20, m.NumGC)
	if *mem {
		f, _ := os.Create("/tmp/mem.prof")
		pprof.Lookup("allocs").WriteTo(f, 0)
	}
}
func cpu() float64 {
	var u syscall.Rusage
	syscall.Getrusage(0, &u)
	return float64(u.Utime.Nano()+u.Stime.Nano()) / 1e9
}
